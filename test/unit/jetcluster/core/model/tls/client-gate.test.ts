import { describe, expect, test } from "vitest";
import { findCondition } from "../../../../../../src/api/common/condition-and-blocker-entries.ts";
import { tlsConfigMap } from "../../../../../../src/jetcluster/core/desired/tls/tls-config-map.ts";
import type { Ledger } from "../../../../../../src/jetcluster/core/ledger/ledger.ts";
import { beginRestore, enterLoading } from "../../../../../../src/jetcluster/core/ledger/start-transitions.ts";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import { nextTlsSettings } from "../../../../../../src/jetcluster/core/model/tls/next-tls-settings.ts";
import { done } from "../../../../../../src/jetcluster/core/plan/step/step.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../../src/jetcluster/core/status/status.ts";
import { archiveMode, savedArchive } from "../../archive-fixture.ts";
import { formedLedger, now } from "../../observation-fixture.ts";
import { generation, observeTls, type TlsCase } from "../../tls-fixture.ts";

const at = new Date(now).toISOString();
const web = "jet://shop/orders/client/web";
const tls = { mode: "Required" as const, clients: [{ name: "web" }] };
const autoRestore = { ...archiveMode, tls, backup: { autoRestore: { maxAgeSeconds: 600 } } };
const ledger = (more: Partial<Ledger> = {}) =>
  formedLedger(3, { archive: savedArchive, clusterId: "cluster-id", ...more });
const stopped = ledger({ stopped: { lossless: true, at } });
const lost = ledger({ loss: { kind: "Total", at, jobs: [] } });
const restoring = enterLoading(
  beginRestore(stopped, 3, { archive: savedArchive }, at),
  { members: [], clusterId: "cluster-id" },
  at,
);

/** Returns what one reconcile writes, and the status that it reports. */
function reconcile(scenario: Partial<TlsCase>) {
  const usual = { mode: "Required", stage: "Required", size: 3, spec: autoRestore, ledger: ledger() } as const;
  const observed = observeTls({ ...usual, ...scenario, record: { clients: ["web"], ...scenario.record } });
  const record = nextTlsSettings(clusterContext(observed), observed.tls, { authority: "ca", quietSince: undefined });
  const lines = tlsConfigMap(observed.cluster, record).data?.["tls.properties"]?.split("\n") ?? [];
  const status = buildStatus(assess({ ...observed, tls: { ...observed.tls, record } }, done));
  return {
    record,
    file: Object.fromEntries(lines.map((line) => line.split("="))),
    ready: findCondition({ status }, "Ready"),
  };
}

const pinned = (onlyClusterId: string, isPolicyEnforced = false) => ({ record: { onlyClusterId, isPolicyEnforced } });

test.each<[string, Partial<TlsCase>, string | undefined]>([
  ["a running cluster with autoRestore", {}, "cluster-id"],
  ["the same behind a policy that works", { record: { isPolicyEnforced: true } }, "cluster-id"],
  ["without autoRestore", { ...pinned("cluster-id"), spec: { ...archiveMode, tls } }, undefined],
  ["without a copy to restore", { ledger: ledger({ archive: undefined }) }, undefined],
  ["without clients", { spec: { ...autoRestore, tls: { mode: "Required" } }, ledger: stopped }, undefined],
  ["while the members cannot confirm the ledger's ID", { jobs: "NoAnswer" }, undefined],
  ["while the members do not answer", { ...pinned("cluster-id"), jobs: "NoAnswer" }, "cluster-id"],
  [
    "when new members answer, and the loss is not recorded",
    { ...pinned("old"), ledger: ledger({ clusterId: "old" }) },
    "old",
  ],
  ["after a total loss", { ...pinned("old"), ledger: lost }, "Closed"],
  ["after a total loss behind a policy that works", { ...pinned("old", true), ledger: lost }, "old"],
  ["once the loss is acknowledged", pinned("old"), "cluster-id"],
  ["the same while the members do not answer", { ...pinned("old"), jobs: "NoAnswer" }, undefined],
  ["during a restore", { ...pinned("old"), ledger: restoring }, "Closed"],
  ["during a restore behind a policy that works", { ...pinned("old", true), ledger: restoring }, undefined],
  ["while helper pods may use plain text", { stage: "Accepted", plain: [2], ledger: lost }, undefined],
])("the gate: %s", (_, scenario, gate) => {
  expect(reconcile(scenario).file.gate).toBe(gate);
});

describe("an agent that knows no gate", () => {
  const plain = {
    stage: "RequiredOfMembers",
    spec: { ...autoRestore, tls: { ...tls, mode: "AllowPlainClients" } },
  } satisfies Partial<TlsCase>;
  const own = "jet://shop/orders/operator jet://shop/orders/helper";

  test("refuses the gated callers while it is closed", () => {
    const { file } = reconcile({ ...plain, ledger: restoring });
    expect(file).toMatchObject({ gate: "Closed", gated: `${web} plain`, clients: own, plainClients: "false" });
  });

  test("admits them while it names a cluster", () => {
    expect(reconcile(plain).file).toMatchObject({
      gated: `${web} plain`,
      clients: `${own} ${web}`,
      plainClients: "true",
    });
  });
});

test("plain clients that are kept out for a restore do not count as gone", () => {
  const observed = observeTls({
    mode: "Required",
    stage: "RequiredOfMembers",
    size: 3,
    spec: autoRestore,
    ledger: lost,
  });
  const inputs = { authority: "ca", quietSince: 0 };
  expect(nextTlsSettings(clusterContext(observed), observed.tls, inputs).stage).toBe("RequiredOfMembers");
});

const opening = { onlyClusterId: "cluster-id", isOpening: true } as const;
const recently = { generation: now - 1_000 };

test.each<[string, Partial<TlsCase>, string]>([
  ["when a start has just ended", { record: { shutsClientsOut: true } }, "TlsChanging"],
  ["when a loss has just been acknowledged", pinned("old", true), "TlsChanging"],
  ["while a member is behind", { record: opening, report: { 1: { generation: generation - 1 } } }, "TlsChanging"],
  [
    "while a member has yet to report",
    { record: { ...opening, ...recently }, report: { 0: recently, 1: "None", 2: recently } },
    "TlsChanging",
  ],
  [
    "while the members are not the named cluster",
    { ...pinned("old"), ledger: ledger({ clusterId: "old" }) },
    "TlsChanging",
  ],
  ["when all members have confirmed", { record: opening }, "Ready"],
  ["when a member never reports", { record: opening, report: { 1: "None" } }, "Ready"],
  ["while the members get the ID of their own cluster", {}, "Ready"],
])("Ready %s", (_, scenario, reason) => {
  expect(reconcile(scenario).ready?.reason).toBe(reason);
});
