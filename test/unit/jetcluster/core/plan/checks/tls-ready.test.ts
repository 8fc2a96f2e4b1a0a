import { expect, test } from "vitest";
import { findCondition } from "../../../../../../src/api/common/condition-and-blocker-entries.ts";
import type { Observation } from "../../../../../../src/jetcluster/core/model/observation.ts";
import { nextNetworkOutcome } from "../../../../../../src/jetcluster/core/model/tls/plain-clients-by-default.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../../../../src/jetcluster/core/status/status.ts";
import { clusterUid, now } from "../../observation-fixture.ts";
import { generation, observeDefaultTls, observeTls, type TlsCase } from "../../tls-fixture.ts";

function planned(scenario: TlsCase): string {
  const step = plan(observeTls(scenario));
  if (step.kind === "effect") return step.effect.kind;
  if (step.kind === "wait") return step.for.check;
  return step.kind === "blocked" ? step.by[0]!.check : "Done";
}

function condition(observation: Observation, type: "Ready" | "TlsInEffect") {
  return findCondition({ status: buildStatus(assess(observation, plan(observation))) }, type);
}

const expired = { issuedAt: 0, expiresAt: now, inputs: "" };
const allExpired = { secrets: { "orders-member-tls": expired, "orders-helper-tls": expired } };
const turningOn = { mode: "Required", size: 3, specHash: "tls", plain: [0, 1, 2], plainTemplate: true } as const;
const turningOff = { mode: "Disabled", size: 3, specHash: "plain" } as const;
const steady = { mode: "Required", size: 3, stage: "Required" } as const;

test.each<[string, TlsCase, string]>([
  ["a new cluster waits for its certificates", { mode: "Required" }, "CertificatesUnavailable"],
  ["and is created with them", { mode: "Required", stage: "Required" }, "CreateStatefulSet"],
  [
    "no member is added with an expired certificate",
    { ...steady, spec: { replicas: 5 }, record: allExpired },
    "CertificatesUnavailable",
  ],
  [
    "a client's refused Secret holds up no member",
    { ...steady, spec: { replicas: 5 }, facts: { problem: "refused" } },
    "Scale",
  ],
  ["a single member is not stopped for TLS that it cannot get", { ...turningOn, size: 1 }, "CertificatesUnavailable"],
  [
    "the rolling update waits until the new members accept the old ones",
    { ...turningOn, stage: "Required" },
    "CertificatesUnavailable",
  ],
  ["and then begins", { ...turningOn, stage: "Accepted" }, "WriteTemplate"],
  ["members keep TLS while they dial with it", { ...turningOff, stage: "Preferred" }, "TlsChanging"],
  [
    "and until all report that they do not",
    { ...turningOff, stage: "Accepted", report: { 0: { generation: 1 } } },
    "TlsChanging",
  ],
  ["and then lose it", { ...turningOff, stage: "Accepted" }, "WriteTemplate"],
])("%s", (_, scenario, step) => {
  expect(planned(scenario)).toBe(step);
});

test.each<[Partial<TlsCase>, string, string]>([
  [{}, "True", "TlsRequired"],
  [{ mode: "AllowPlainClients", stage: "RequiredOfMembers" }, "True", "PlainClientsAllowed"],
  [{ report: { 0: "None" } }, "True", "TlsRequired"],
  [{ report: { 0: "None" }, pod: { 0: { createdAt: generation - 1 } } }, "Unknown", "MembersUnknown"],
  [{ report: { 0: "None", 1: "None", 2: "None" } }, "Unknown", "MembersUnknown"],
  [{ report: { 0: { generation: generation - 1 } } }, "False", "TlsChanging"],
  [{ stage: "Accepted", plain: [1] }, "False", "TlsChanging"],
  [{ stage: "RequiredOfMembers" }, "False", "TlsChanging"],
  [{ mode: "Disabled", stage: "Accepted" }, "False", "TlsChanging"],
  [{ stage: "RequiredOfMembers", report: { 0: { plainClients: ["10.0.1.1"] } } }, "False", "PlainClientsConnected"],
  [{ report: { 0: { rejectsFiles: true } } }, "False", "CertificatesUnavailable"],
  [{ report: { 0: { expiresAt: now } } }, "False", "CertificatesUnavailable"],
  [{ report: { 0: { loopback: "Everyone" } } }, "False", "PlainClientsConnected"],
  [{ report: { 0: { loopback: "Local" } }, pod: { 0: { hasSidecar: true } } }, "True", "TlsRequired"],
  [
    { mode: "AllowPlainClients", stage: "RequiredOfMembers", report: { 0: { loopback: "Everyone" } } },
    "True",
    "PlainClientsAllowed",
  ],
  [{ facts: { problem: "refused" } }, "False", "CertificatesUnavailable"],
])("with %j, TlsInEffect is %s because of %s", (scenario, status, reason) => {
  expect(condition(observeTls({ ...steady, ...scenario }), "TlsInEffect")).toMatchObject({ status, reason });
});

test.each<[Partial<TlsCase>, string, boolean]>([
  [{}, "127.0.0.1", false],
  [{ pod: { 0: { hasSidecar: true } } }, "127.0.0.1", true],
  [{ pod: { 0: { hasSidecar: true } }, report: { 0: { loopback: "None" } } }, "127.0.0.1", false],
  [{ report: { 0: { refusals: 1 } } }, "jetoperator.tls.member", false],
  [{ report: { 0: { hasRefusedPlainText: true } } }, "jetoperator.tls.member=jet://shop/orders/member", true],
])("with %j, TlsInEffect mentions %s: %s", (scenario, text, isMentioned) => {
  expect(condition(observeTls({ ...steady, ...scenario }), "TlsInEffect")?.message.includes(text)).toBe(isMentioned);
});

test.each([
  [undefined, "False", "PolicyUnchecked", "wait"],
  ["Testing", "False", "PolicyUnchecked", "wait"],
  ["Untested", "True", "ClientsNeedCertificates", "done"],
] as const)("with listed clients and the verdict %s, Ready is %s because of %s", (network, status, reason, step) => {
  const spec = { network: { clients: [{ podSelector: {} }] } };
  const observation = observeDefaultTls({ ...steady, spec, facts: { network } });
  expect([condition(observation, "Ready"), plan(observation).kind]).toMatchObject([{ status, reason }, step]);
});

test("Ready reports that an open network has cut off the clients of the user's own policy", () => {
  const passed = { uid: clusterUid, result: "Passed", hasClientPolicy: true } as const;
  const { cluster, tls } = observeDefaultTls({ size: 3, stage: "RequiredOfMembers", record: { networkTest: passed } });
  const networkTest = nextNetworkOutcome(cluster, tls.record, { verdict: "Open" });
  const refusing = observeDefaultTls({ ...steady, record: { networkTest } });
  expect(condition(refusing, "Ready")?.reason).toBe("ClientsNeedCertificates");
});
