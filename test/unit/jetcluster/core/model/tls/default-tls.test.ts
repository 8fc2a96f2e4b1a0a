import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import {
  mayAdmitClients,
  type NetworkVerdict,
} from "../../../../../../src/jetcluster/core/model/network/policy-evidence.ts";
import type { Observation } from "../../../../../../src/jetcluster/core/model/observation.ts";
import { defaultTlsOrigin, withDefaultTls } from "../../../../../../src/jetcluster/core/model/tls/default-tls.ts";
import { targetStage } from "../../../../../../src/jetcluster/core/model/tls/members-and-tls.ts";
import { nextNetworkOutcome } from "../../../../../../src/jetcluster/core/model/tls/plain-clients-by-default.ts";
import type { TlsRecord } from "../../../../../../src/jetcluster/core/model/tls/tls-record.ts";
import { clusterUid, observe } from "../../observation-fixture.ts";
import { observeTls } from "../../tls-fixture.ts";

const record = observeTls({ mode: "Required", stage: "Required" }).tls.record!;
const fresh = (spec: JetClusterSpecInput = {}) => observe({ spec });
const plain = observe({ size: 3 });
const podsWithTls = plain.pods.map((pod) => ({ ...pod, hasTls: true as const }));
const withStatus = (status: object): Observation => {
  const observation = fresh();
  return { ...observation, cluster: { ...observation.cluster, status } };
};

test.each<[string, Observation, TlsRecord | undefined, string | undefined]>([
  ["a new cluster", fresh(), undefined, "New"],
  ["a new cluster with a mirrored image", fresh({ image: { repository: "mirror/hazelcast" } }), undefined, "New"],
  ["a new cluster whose record is written", fresh(), { ...record, isWanted: true }, "Kept"],
  ["a template with TLS", observe({ size: 0, statefulSet: { hasTls: true } }), undefined, "Kept"],
  ["pods with TLS", { ...plain, statefulSet: undefined, pods: podsWithTls }, undefined, "Kept"],
  ["a status with TLS", withStatus({ tls: { stage: "Required" } }), undefined, "Kept"],
  ["an existing cluster", plain, undefined, undefined],
  ["orphaned pods without TLS", { ...plain, statefulSet: undefined }, undefined, undefined],
  ["a status without TLS", withStatus({ replicas: 3 }), undefined, undefined],
  ["a cluster that is turning TLS off", { ...plain, pods: podsWithTls }, record, undefined],
  ["an explicit choice", fresh({ tls: { mode: "Disabled" } }), undefined, undefined],
  ["a license", fresh({ licenseKeySecretRef: { name: "license", key: "key" } }), undefined, undefined],
  ["an Enterprise image", fresh({ image: { repository: "hazelcast/hazelcast-enterprise" } }), undefined, undefined],
  ["tpc", fresh({ config: { hazelcast: { tpc: { enabled: true } } } }), undefined, undefined],
  ["an untested engine", { ...fresh(), engine: { ...plain.engine, version: "5.99.0" } }, undefined, undefined],
])("the default for %s", (_, observation, stored, origin) => {
  expect(defaultTlsOrigin(withDefaultTls(observation, { record: stored, mayIssue: true }).spec)).toBe(origin);
});

describe("clients without TLS", () => {
  const listed = { network: { clients: [{ podSelector: {} }] } };
  const passed = { stage: "RequiredOfMembers", networkTest: { uid: clusterUid, result: "Passed" } } as const;
  const open = { networkTest: { uid: clusterUid, result: "Open" } } as const;

  function areAdmitted(
    spec: JetClusterSpecInput,
    stored: Partial<TlsRecord>,
    verdict: NetworkVerdict,
    hasClientPolicy?: boolean,
  ): boolean {
    const cluster = withDefaultTls(fresh(spec), { record: undefined, mayIssue: true });
    const networkTest = nextNetworkOutcome(cluster, { ...record, ...stored }, { verdict, hasClientPolicy });
    return targetStage(cluster.spec, { networkTest }) !== "Required";
  }

  test.each<[string, Partial<TlsRecord>, NetworkVerdict[]]>([
    ["a new cluster", {}, ["Closed", "Inconclusive"]],
    ["a cluster on an open network", open, ["Closed"]],
    ["a cluster that admits them", passed, ["Closed", "Inconclusive", "Testing", "Untested"]],
    [
      "a cluster that has just listed them",
      { ...passed, stage: "Required" },
      ["Closed", "Inconclusive", "Testing", "Untested"],
    ],
    ["a restored cluster", { ...passed, networkTest: { uid: "other", result: "Passed" } }, ["Closed", "Inconclusive"]],
  ])("are admitted by %s only after certain verdicts", (_, stored, admitting) => {
    const verdicts = ["Closed", "Inconclusive", "Open", "Testing", "Untested"] as const;
    expect(verdicts.filter((verdict) => areAdmitted(listed, stored, verdict))).toEqual(admitting);
  });

  test("are admitted without a list only by policy None, or by the user's own policy where it is enforced", () => {
    expect(areAdmitted({}, {}, "Closed", false)).toBe(false);
    expect(areAdmitted({}, {}, "Inconclusive", true)).toBe(false);
    expect(areAdmitted({}, {}, "Closed", true)).toBe(true);
    expect(areAdmitted({ network: { policy: "None" } }, {}, "Untested")).toBe(true);
  });

  test("a policy for the metrics, or for other pods, admits no clients", () => {
    const admits = (port: number, app: string) =>
      mayAdmitClients([{ spec: { podSelector: { matchLabels: { app } }, ingress: [{ ports: [{ port }] }] } }], {
        pod: { metadata: { labels: { app: "jet" } } },
        port: 8080,
      });
    expect([admits(4143, "jet"), admits(8080, "jet"), admits(4143, "web")]).toEqual([true, false, false]);
  });
});
