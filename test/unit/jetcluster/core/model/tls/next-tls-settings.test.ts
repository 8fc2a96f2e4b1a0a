import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import type { TlsStage } from "../../../../../../src/api/jetcluster/tls-status.ts";
import { tlsConfigMap } from "../../../../../../src/jetcluster/core/desired/tls/tls-config-map.ts";
import { clusterContext } from "../../../../../../src/jetcluster/core/model/cluster-context.ts";
import type { NetworkVerdict } from "../../../../../../src/jetcluster/core/model/network/policy-evidence.ts";
import { dueHolders, renewalMillis } from "../../../../../../src/jetcluster/core/model/tls/certificate-holders.ts";
import {
  nextQuietSince,
  nextTlsSettings,
  quietMillis,
} from "../../../../../../src/jetcluster/core/model/tls/next-tls-settings.ts";
import { readTlsRecord } from "../../../../../../src/jetcluster/core/model/tls/tls-record.ts";
import { formedLedger, now } from "../../observation-fixture.ts";
import { generation, observeTls, type TlsCase } from "../../tls-fixture.ts";

function next(scenario: TlsCase, { authority = "ca", quietFor = 0 } = {}) {
  const observation = observeTls(scenario);
  const context = clusterContext(observation);
  const quietSince = nextQuietSince(context, observation.tls, now - quietFor);
  return nextTlsSettings(context, observation.tls, { authority, quietSince });
}

const required = { mode: "Required", size: 3 } as const;
const disabled = { mode: "Disabled", size: 3 } as const;
const behind = { report: { 1: { generation: generation - 1 } } };
const jobLock = { name: "job", uid: "uid", token: "token" };

test.each<[string, TlsCase, TlsStage]>([
  ["a new cluster never accepts plain text", { mode: "Required" }, "Required"],
  ["a new cluster may allow plain clients", { mode: "AllowPlainClients" }, "RequiredOfMembers"],
  [
    "a held cluster goes to the last stage",
    {
      ...required,
      size: 0,
      stage: "RequiredOfMembers",
      spec: { replicas: 3 },
      ledger: formedLedger(3, { networkTest: "Failed" }),
    },
    "Required",
  ],
  [
    "a suspended cluster goes to the last stage",
    { ...required, size: 0, stage: "Accepted", spec: { suspend: true } },
    "Required",
  ],
  [
    "a restart keeps plain clients admitted",
    { ...required, size: 0, stage: "Accepted", spec: { replicas: 1 } },
    "RequiredOfMembers",
  ],
  [
    "a restart does not admit them again",
    { ...required, size: 0, stage: "Required", spec: { replicas: 1 } },
    "Required",
  ],
  [
    "running members without TLS begin at the first stage",
    { ...required, plain: [0, 1, 2], plainTemplate: true },
    "Accepted",
  ],
  ["one member without TLS holds the first stage", { ...required, stage: "Accepted", plain: [2] }, "Accepted"],
  ["a template without TLS holds the first stage", { ...required, stage: "Accepted", plainTemplate: true }, "Accepted"],
  ["a pod without TLS does not open the others", { ...required, stage: "Required", plain: [2] }, "Required"],
  ["members that all have TLS begin to prefer it", { ...required, stage: "Accepted" }, "Preferred"],
  ["then they require it of each other", { ...required, stage: "Preferred" }, "RequiredOfMembers"],
  ["a member that is behind holds the stage", { ...required, stage: "Preferred", ...behind }, "Preferred"],
  ["so does one without a report", { ...required, stage: "Preferred", report: { 1: "None" } }, "Preferred"],
  ["so does a missing pod", { ...required, stage: "Preferred", pods: [0, 1] }, "Preferred"],
  ["so does a migration", { ...required, stage: "Preferred", member: { 0: { safe: false } } }, "Preferred"],
  [
    "so does a JetJob's rollout",
    { ...required, stage: "Preferred", ledger: formedLedger(3, { jobLock }) },
    "Preferred",
  ],
  ["turning off goes back one stage", { ...disabled, stage: "Required" }, "RequiredOfMembers"],
  ["turning off waits for a running member", { ...disabled, stage: "Preferred", ...behind }, "Preferred"],
  [
    "turning off does not wait for a member that is down",
    { ...disabled, stage: "Preferred", ...behind, pod: { 1: { startedAt: undefined } } },
    "Accepted",
  ],
  ["a lost record is rebuilt from the status", { ...required, status: { tls: { stage: "Preferred" } } }, "Preferred"],
  ["without a status, members with TLS are not opened", required, "Required"],
])("%s", (_, scenario, stage) => {
  expect(next(scenario).stage).toBe(stage);
});

test.each<[string, Partial<TlsCase>, number, TlsStage]>([
  ["after a quiet minute", {}, quietMillis, "Required"],
  ["not before", {}, quietMillis - 1, "RequiredOfMembers"],
  ["not while one is connected", { report: { 2: { plainClients: ["10.0.1.1"] } } }, quietMillis, "RequiredOfMembers"],
  ["not if the spec allows them", { mode: "AllowPlainClients" }, quietMillis, "RequiredOfMembers"],
])("plain clients are shut out %s", (_, scenario, quietFor, stage) => {
  expect(next({ ...required, stage: "RequiredOfMembers", ...scenario }, { quietFor }).stage).toBe(stage);
});

test("the generation changes only with the settings", () => {
  const steady = { ...required, stage: "Required" } as const;
  expect(next(steady).generation).toBe(generation);
  const withClient = next({ ...steady, spec: { tls: { mode: "Required", clients: [{ name: "web" }] } } });
  expect(withClient).toMatchObject({ clients: ["web"], generation: now });
});

describe("the named clients", () => {
  const spec = { tls: { mode: "Required", clients: [{ name: "web" }] } } satisfies JetClusterSpecInput;
  const stopped = formedLedger(3, { stopped: { size: 3, lossless: true } as never });
  function admitsWeb(scenario: Partial<TlsCase>, network?: NetworkVerdict): boolean {
    const observation = observeTls({ ...required, stage: "Required", spec, facts: { network }, ...scenario });
    const record = nextTlsSettings(clusterContext(observation), observation.tls, {
      authority: "ca",
      quietSince: undefined,
    });
    return /^clients=.*client\/web/m.test(tlsConfigMap(observation.cluster, record).data?.["tls.properties"] ?? "");
  }

  test("are admitted to a running cluster on an open network", () => {
    expect(admitsWeb({}, "Open")).toBe(true);
  });

  test("are refused by the members of the next start, unless the policy is known to keep them out", () => {
    const enforced = { size: 0, ledger: stopped, record: { isPolicyEnforced: true } };
    expect(admitsWeb({ size: 0, ledger: stopped })).toBe(false);
    expect(admitsWeb({ size: 0, ledger: stopped }, "Closed")).toBe(true);
    expect(admitsWeb(enforced, "Testing")).toBe(true);
    expect(admitsWeb(enforced, "Open")).toBe(false);
    expect(admitsWeb(enforced, "Inconclusive")).toBe(false);
    expect(admitsWeb({ ...enforced, spec: { ...spec, network: { policy: "None" } } })).toBe(false);
  });
});

test("a rebuilt record keeps the CA that the members use, also if the root key is lost too", () => {
  const status = { tls: { stage: "Required" as const, authorities: ["ca"], firstUid: "predecessor" } };
  expect(next({ ...required, status })).toMatchObject({ authorities: ["ca"], firstUid: "predecessor" });
  expect(next({ ...required, status }, { authority: "new" }).authorities).toEqual(["new", "ca"]);
});

describe("after the root key was lost", () => {
  const steady = { ...required, stage: "Required" } as const;
  const both = { authorities: ["new", "ca"] };
  const createdAt = (time: number) => ({
    0: { createdAt: now + 1 },
    1: { createdAt: now + 1 },
    2: { createdAt: time },
  });

  test("both CAs are trusted, and certificates wait until the members know that", () => {
    const record = next(steady, { authority: "new" });
    expect(record.authorities).toEqual(both.authorities);
    expect(dueHolders(observeTls(steady), record, "Behind")).toEqual([]);
    expect(dueHolders(observeTls(steady), record, "Current")).toHaveLength(2);
  });

  test("the earlier CA is dropped only when every pod is newer than the new certificate", () => {
    const authorities = (time: number) =>
      next({ ...steady, record: both, pod: createdAt(time) }, { authority: "new" }).authorities;
    expect([authorities(now - 1), authorities(now + 1)]).toEqual([both.authorities, ["new"]]);
  });
});

test.each([
  [renewalMillis - 1, 0],
  [renewalMillis, 2],
  [-86_400_000, 2],
])("%i ms after they were issued, %i certificates are due, even without reports", (age, count) => {
  const { cluster, tls } = observeTls({ ...required, stage: "Required" });
  expect(dueHolders({ cluster, now: now + age }, tls.record!, "Behind")).toHaveLength(count);
});

test("the stored record of version 1 is read, a newer one is refused, and a damaged one counts as lost", () => {
  const stored =
    '{"v":1,"firstUid":"u","secrets":{"a-member-tls":{"issuedAt":1,"expiresAt":2,"inputs":"h"}},' +
    '"stage":"Required","clients":["web"],"shutsClientsOut":false,"isPolicyEnforced":true,"authorities":["pem"],"generation":3}';
  const read = (text: string) => readTlsRecord({ "record.json": text });
  expect([stored, '{"v":3}', stored.slice(1), ""].map(read)).toEqual([
    { ...JSON.parse(stored), v: 2 },
    "Newer",
    undefined,
    undefined,
  ]);
});
