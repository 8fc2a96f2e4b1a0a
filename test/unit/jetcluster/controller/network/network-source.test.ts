/** The cases that the simulation lacks, because it has one cluster and no policies of the user. */

import { setImmediate } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import {
  createNetworkSource,
  type NetworkState,
} from "../../../../../src/jetcluster/controller/network/network-source.ts";
import type { NetworkTestDependencies } from "../../../../../src/jetcluster/controller/network/probe-port.ts";
import { verdictOfAnsweringMember } from "../../../../../src/jetcluster/controller/network/test-member-port.ts";
import type { LivePolicy } from "../../../../../src/jetcluster/core/model/network/policy-evidence.ts";
import type { Observation } from "../../../../../src/jetcluster/core/model/observation.ts";
import type { KubeClient } from "../../../../../src/kube/client/client.ts";
import { simulatedOperatorSettings as settings } from "../../../../sim/operator.ts";
import { clusterUid, formedLedger, observe } from "../../core/observation-fixture.ts";
import { observeDefaultTls, observeTls } from "../../core/tls-fixture.ts";

const { signal } = new AbortController();

/** Every port answers, until a test silences it. */
function openNetwork(listPolicies: () => readonly LivePolicy[] = () => []) {
  const clock = { now: 0 };
  const port = { answers: true };
  const createdJobs: string[] = [];
  const client = {
    list: async () => ({ items: listPolicies() }),
    create: async ({ name }: { name: string }) => ({ metadata: { name, uid: `${createdJobs.push(name)}` } }),
    apply: async () => ({}),
  } as unknown as KubeClient;
  const pod = { metadata: { name: "orders-0" }, status: { podIP: "10.0.0.1" } };
  const caches: NetworkTestDependencies["caches"] = {
    pods: { get: () => pod, ownedBy: () => [] },
    jobs: { get: () => undefined },
    networkPolicies: { get: (_, name) => ({ metadata: { name } }) },
  };
  const deps = { client, caches, settings, elapsed: () => clock.now, onError: () => {} };
  const source = createNetworkSource(
    { ...deps, probe: async () => (port.answers ? "Answered" : "NoAnswer") },
    () => {},
  );
  const state: NetworkState = { key: "shop/orders", lifetime: signal };
  const verdictAt = async (seconds: number, observation: Observation = observe({ size: 3 })) => {
    clock.now = seconds * 1_000;
    await source.observe(state, observation, signal);
    await setImmediate();
    return source.observe(state, observation, signal);
  };
  return { source, state, port, createdJobs, verdictAt };
}

test("an answer is evidence after 30 seconds", async () => {
  const { verdictAt } = openNetwork();
  expect([await verdictAt(0), await verdictAt(28), await verdictAt(30)]).toEqual(["Testing", "Testing", "Open"]);
});

test("a policy that admits the operator ends the test at the first answer", async () => {
  expect(await openNetwork(() => [{ spec: { ingress: [{}] } }]).verdictAt(0)).toBe("Inconclusive");
});

test("the test ends after a minute if the policies cannot be listed", async () => {
  const { verdictAt } = openNetwork(() => {
    throw new Error("forbidden");
  });
  expect([await verdictAt(0), await verdictAt(40), await verdictAt(60)]).toEqual(["Testing", "Testing", "Untested"]);
});

test("a lost first probe does not end the test", async () => {
  const { port, verdictAt } = openNetwork();
  port.answers = false;
  expect(await verdictAt(0)).toBe("Closed");
  port.answers = true;
  expect([await verdictAt(2), await verdictAt(32)]).toEqual(["Testing", "Open"]);
});

test("a port that has stayed silent is left alone for ten minutes, and the policies are listed only twice", async () => {
  let lists = 0;
  const { port, verdictAt } = openNetwork(() => {
    lists += 1;
    return [];
  });
  const observation = observeDefaultTls({ size: 3, stage: "Required" });
  port.answers = false;
  for (let seconds = 0; seconds <= 30; seconds += 2) await verdictAt(seconds, observation);
  port.answers = true;
  expect([await verdictAt(629), lists]).toEqual(["Closed", 2]);
  expect(await verdictAt(630)).toBe("Testing");
});

test("a cluster without a policy is not tested", async () => {
  const observation = observe({ size: 3, spec: { network: { policy: "None" } } });
  expect(await openNetwork().verdictAt(0, observation)).toBe("Untested");
});

test("the silence of a member that no longer answers on its own port is no verdict for TLS", async () => {
  const { state, port, verdictAt } = openNetwork();
  port.answers = false;
  await verdictAt(0);
  const { members } = observe({ size: 3 });
  expect(verdictOfAnsweringMember(state, { members })).toBe("Closed");
  expect(verdictOfAnsweringMember(state, { members: members.slice(1) })).toBeUndefined();
});

describe("a cluster that refuses its listed clients because of an open network", () => {
  const { tls } = observeTls({ mode: "Required", stage: "Required" });
  const record = { ...tls.record!, networkTest: { uid: clusterUid, result: "Open" } } as const;
  const refusing: Observation = { ...observe({ size: 3 }), tls: { ...tls, record } };

  /** Each probe is a time in seconds, and whether the port answers then. */
  async function verdicts(observation: Observation, ...probes: [number, boolean][]) {
    const { state, port, verdictAt } = openNetwork();
    const found = [];
    for (const [seconds, answers] of probes) {
      port.answers = answers;
      await verdictAt(seconds, observation);
      found.push(verdictOfAnsweringMember(state, observation));
    }
    return found;
  }

  test("needs 30 seconds of silence", async () => {
    expect(await verdicts(refusing, [0, false], [28, false], [30, false])).toEqual(["Testing", "Testing", "Closed"]);
  });

  test("does not add up separate failures", async () => {
    expect(await verdicts(refusing, [0, false], [2, true], [30, false], [32, false])).not.toContain("Closed");
  });

  test("is not tested while its pods may have another metrics port than the spec", async () => {
    const edited = { ...refusing, specHash: "edited" };
    expect(await verdicts(edited, [0, false], [30, false])).toEqual([undefined, undefined]);
  });
});

test("1,000 held clusters create one test pod", async () => {
  const { source, createdJobs } = openNetwork();
  const stopped = { lossless: false, at: "2026-01-01T11:00:00.000Z" };
  const held = observe({ size: 0, spec: { replicas: 3 }, ledger: formedLedger(3, { networkTest: "Failed", stopped }) });
  for (let index = 0; index < 1_000; index += 1)
    expect(await source.observe({ key: `shop-${index}/orders`, lifetime: signal }, held, signal)).toBe("Testing");
  expect(createdJobs).toHaveLength(1);
});
