import { describe, expect, test } from "vitest";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import type { Ledger } from "../../../../src/jetcluster/core/ledger/ledger.ts";
import {
  beginArchiveStop,
  recordClientsBlocked,
  suspendForArchive,
} from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { enterStep } from "../../../../src/jetcluster/core/ledger/transitions.ts";
import type { ArchiveJobFacts } from "../../../../src/jetcluster/core/model/archive/archive.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim, saved } from "../archive-cases.ts";
import { type Case, formed, now, observe, uuidOf } from "../observation-fixture.ts";
import { told } from "./told.ts";

/** Members 0 and 2 of three are at work, and hold all that there is: they are saved without the one between them. */
const nonce = "0123456789abcdef";
const at = new Date(now - 60_000).toISOString();
const ready = formed(3, { clusterId: "cluster-id", members: [0, 2].map(uuidOf) });
const preparing = beginArchiveStop(ready, { size: 3, because: "Suspend", nonce }, at);
const suspending = suspendForArchive(preparing, [{ id: "r", refresh: false }], at);
const quiescing = enterStep(suspending, "Quiescing", at);
const saving: Ledger = enterStep(quiescing, "Saving", at);
const metadata = { finalizers: [finalizer] };

const withoutRoom: Case = {
  ...{ size: 3, islands: [[0, 2]], spec: { ...archiveMode, suspend: true }, metadata },
  pod: { 1: { ready: false, address: undefined, createdAt: now - 3_600_000 } },
};
/** Only a deletion does not wait for it: its member may run. */
const onLostNode: Case = {
  ...{ size: 3, islands: [[0, 2]], spec: archiveMode },
  metadata: { ...metadata, deletionTimestamp: new Date(now - 10_000).toISOString() },
  ...{ pod: { 1: { ready: false, nodeLost: true } }, member: { 1: "NoAnswer" } },
};
const absent = { "that has no room": withoutRoom, "on a node that does not report": onLostNode };

const working = (more: Partial<ArchiveJobFacts>): NonNullable<Case["archive"]> => ({
  claim,
  work: {
    ...{ name: "orders-archive", uid: "j1", run: `save/${nonce}`, phase: "Ready", deleting: false },
    ...{ address: "10.0.0.9", endedAt: undefined, trouble: undefined, result: undefined },
    ...more,
  },
});
const result = {
  ...{ generation: 1, nonce, digest: "d", clusterId: "cluster-id", version: "5.7.0", entries: 1, bytes: 1, jobs: 1 },
};
const stateLost = { at, jobs: [] };
const partLostOf = ({ ledger }: Case) =>
  typeof ledger === "object" && "partLost" in ledger ? ledger.partLost : undefined;
const suspended = [{ id: "r", status: "SUSPENDED" as const, suspension: "" }];
const passive = { 0: { clusterState: "PASSIVE" }, 2: { clusterState: "PASSIVE" } } as const;

describe.each(Object.entries(absent))("a save without a pod %s", (_, about) => {
  const still = { member: { ...about.member, ...passive }, jobs: suspended };
  test.each<[string, Case, string]>([
    [
      "begins with who is there",
      { ledger: formed(3, { clusterId: "cluster-id" }), archive: { claim, work: undefined } },
      "WriteLedger rest 3 Q3",
    ],
    ["is begun", { ledger: ready, archive: { claim, work: undefined } }, "WriteLedger Stop/Preparing Q3"],
    ["has its Job", { ledger: preparing, archive: { claim, work: undefined } }, "CreateArchiveJob save"],
    ["suspends the jobs", { ledger: preparing, archive: working({}) }, "WriteLedger Stop/SuspendingJobs Q3"],
    [
      "goes on when they are",
      { ledger: recordClientsBlocked(suspending, at), archive: working({}), jobs: suspended },
      "WriteLedger Stop/Quiescing Q3",
    ],
    ["asks for PASSIVE", { ledger: quiescing, archive: working({}), jobs: suspended }, "PASSIVE"],
    ["copies when the others are", { ledger: quiescing, archive: working({}), ...still }, "WriteLedger Stop/Saving Q3"],
    [
      "stops all when it is verified",
      { ledger: saving, archive: working({ phase: "Succeeded", result }), ...still },
      "Scale 3→0 Stop/Halting Q3",
    ],
    [
      "is given up when another member goes",
      { ledger: saving, archive: working({}), ...still, islands: [[0]], pod: { ...about.pod, 2: { ready: false } } },
      "WriteLedger Stop/Reactivating Q3",
    ],
  ])("%s", (__, more, expected) => {
    expect(told(plan(observe({ ...about, ...more })))).toBe(expected);
  });
});

const nobodyAtWork = { archive: { claim, work: undefined } };
const withArchive = (more: Partial<Ledger>): Ledger => ({ ...ready, archive: saved, ...more });

test.each<[string, Case, string]>([
  [
    "at rest the next loss is counted from those that are left",
    { ...withoutRoom, spec: archiveMode, ledger: formed(3, { clusterId: "cluster-id" }) },
    "WriteLedger rest 3 Q3",
  ],
  [
    "no restart of all is begun without it: it would never end",
    { ...withoutRoom, spec: archiveMode, ...{ specHash: "other", restartHash: "other" }, ledger: ready },
    "wait PodsNotReady",
  ],
  [
    "one that joins the others counts at once, also while backups are still made",
    { ...withoutRoom, islands: [[0, 1, 2]], pod: {}, spec: archiveMode, ledger: ready, member: { 1: { safe: false } } },
    "WriteLedger rest 3 Q3",
  ],
  [
    "deleted when all members were lost: what was saved before stays, and nothing is saved over it",
    { ...withoutRoom, ...{ spec: archiveMode, metadata: onLostNode.metadata! }, ledger: withArchive({ stateLost }) },
    "Scale 3→0 Stop/Halting Q3",
  ],
  [
    "deleted when all others are new: the one on the lost node may have what they lost",
    { ...onLostNode, ledger: withArchive({ members: [0, 1, 2].map((ordinal) => `before-${ordinal}`) }) },
    "blocked NodeUnreachable",
  ],
  [
    "deleted long after a part was lost: the node that is lost now is no reason to save nothing",
    { ...onLostNode, ledger: withArchive({ partLost: { at, says: "long ago", certain: false } }) },
    "WriteLedger Stop/Preparing Q3",
  ],
  [
    "a pod that got room just before PASSIVE has taken nobody's place: the stop is given up, and nothing was lost",
    {
      ...{ ...withoutRoom, islands: [[0, 1, 2]], pod: {}, ledger: { ...saving, archive: saved } },
      ...{ member: { ...passive, 1: { clusterState: "PASSIVE" } }, jobs: suspended },
    },
    "WriteLedger Stop/Reactivating Q3",
  ],
])("%s", (_, about, expected) => {
  const step = plan(observe({ ...nobodyAtWork, ...about }));
  expect(told(step)).toBe(expected);
  if (step.kind === "effect" && "ledger" in step.effect) expect(step.effect.ledger.partLost).toEqual(partLostOf(about));
});

test("a pod that was made a moment ago may be a member soon, and is waited for", () => {
  const pod = { 1: { ready: false, address: undefined, createdAt: now - 10_000 } };
  const about = { ...withoutRoom, ledger: ready, archive: { claim, work: undefined }, pod };
  expect(told(plan(observe(about)))).toBe("wait PodsNotReady");
});

test("nodes that do not report are waited for where more members went than there are backups: what they held may come back", () => {
  const spec = { ...archiveMode, backupCount: 0 };
  const partLost = { at: "2026-01-01T11:59:30.000Z", says: "1 of 3 members was missing", certain: false };
  const about = { ...onLostNode, spec, ledger: formed(3, { clusterId: "cluster-id", partLost }) };
  expect(told(plan(observe({ ...about, archive: { claim, work: undefined } })))).toBe("blocked NodeUnreachable");
});

test("a node that does not report is waited for where nobody deletes the cluster", () => {
  const about = { ...onLostNode, spec: { ...archiveMode, suspend: true }, metadata, ledger: ready };
  expect(told(plan(observe({ ...about, archive: { claim, work: undefined } })))).toBe("blocked NodeUnreachable");
});
