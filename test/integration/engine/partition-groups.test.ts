import { expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { currentBackupCount } from "../../../src/jetcluster/core/model/membership/effective-backup-count.ts";
import { plan } from "../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../src/jetcluster/core/status/condition-inputs.ts";
import { partitionsSafe } from "../../../src/jetcluster/core/status/conditions/partitions-safe.ts";
import { observe } from "../../unit/jetcluster/core/observation-fixture.ts";
import { createJobControl } from "../archive/jobs.ts";
import { eventually } from "./eventually.ts";
import { type ClusterOptions, enginesToTest, startCluster, type TestCluster } from "./members.ts";

/**
 * Compares what the PartitionsSafe condition reports for a `partition-group` setting with the partition backups that
 * real members keep of a map configured with two backups.
 */
const entries = 500;
const backupCount = 2;

/** Waits until the members have created the partition backups, and returns the number of backups per entry. */
async function countPartitionBackups({ members }: TestCluster): Promise<number> {
  const count = async () => {
    const all = await Promise.all(members.map((member) => member.command("backups copied")));
    return all.reduce((sum, each) => sum + Number(each), 0) / entries;
  };
  return await eventually(count, (copies) => copies > 0 && Number.isInteger(copies));
}

/**
 * Returns the PartitionsSafe reason and the backup count that the operator derives for steady-state members with these
 * addresses.
 */
function reportedSafety({ members }: TestCluster, group: object) {
  const spec: JetClusterSpecInput = { backupCount, config: { hazelcast: { "partition-group": group } } };
  const pod = Object.fromEntries(members.map(({ address }, ordinal) => [ordinal, { address: address.host }]));
  const observation = observe({ size: members.length, spec, pod });
  const { reason } = partitionsSafe(assess(observation, plan(observation)));
  return { reason, copies: currentBackupCount(observation) };
}

const options = (version: string, group: object, sections: ClusterOptions["sections"] = {}): ClusterOptions => ({
  version,
  size: 3,
  partitions: 31,
  maps: { copied: { "backup-count": backupCount } },
  sections: { "partition-group": group, ...sections },
});

async function fill(cluster: TestCluster): Promise<void> {
  await createJobControl(cluster).safe(cluster.members.length);
  await cluster.members[0]!.command(`fill copied ${entries} 10`);
}

test.each(enginesToTest())(
  "%s keeps one partition backup if the members do not know their zones, as the status reports",
  async (version) => {
    const group = { enabled: true, "group-type": "ZONE_AWARE" };
    // The engine's own discovery plugin sets this zone when members find each other through DNS.
    const attributes = { "hazelcast.partition.group.zone": { type: "string", value: "unknown" } };
    await using cluster = await startCluster(options(version, group, { "member-attributes": attributes }));
    await fill(cluster);
    expect(reportedSafety(cluster, group)).toEqual({
      reason: "BackupsFewer",
      copies: await countPartitionBackups(cluster),
    });
  },
);

test.each(enginesToTest())(
  "%s keeps as many partition backups as the status reports if the groups are defined by address",
  async (version) => {
    const groups = [["127.0.1.1-2"], ["127.0.*.3"], ["127.0.1.4", "127.0.2.*"]];
    const group = { enabled: true, "group-type": "CUSTOM", "member-group": groups };
    await using cluster = await startCluster(options(version, group));
    await fill(cluster);
    expect(reportedSafety(cluster, group)).toEqual({
      reason: "BackupsFewer",
      copies: await countPartitionBackups(cluster),
    });
    await cluster.add();
    await createJobControl(cluster).safe(4);
    expect(reportedSafety(cluster, group)).toEqual({ reason: "AllSafe", copies: await countPartitionBackups(cluster) });
  },
);

test.each(enginesToTest())(
  "%s loses entries when two members of different groups fail, and none when a whole group fails",
  async (version) => {
    const groups = [["127.0.1.1-2"], ["127.0.1.3-4"]];
    const group = { enabled: true, "group-type": "CUSTOM", "member-group": groups };
    const entriesAfterKilling = async (...ordinals: readonly [number, number]) => {
      await using cluster = await startCluster({ ...options(version, group), size: 4 });
      await fill(cluster);
      expect(await countPartitionBackups(cluster)).toBe(1);
      const gone = ordinals.map((ordinal) => cluster.members[ordinal]!);
      await Promise.all(gone.map((member) => member.kill()));
      const survivors = cluster.members.filter((member) => !gone.includes(member));
      await createJobControl({ ...cluster, members: survivors }).safe(2);
      return Number(await survivors[0]!.command("size copied"));
    };
    expect(await entriesAfterKilling(0, 1)).toBe(entries);
    expect(await entriesAfterKilling(1, 2)).toBeLessThan(entries);
  },
);
