import { clusterContext } from "../../core/model/cluster-context.ts";
import type { NetworkVerdict } from "../../core/model/network/policy-evidence.ts";
import type { Observation } from "../../core/model/observation.ts";
import { observedLedger } from "../../core/model/observed-ledger.ts";
import { isStopRequested } from "../../core/model/spec/stop-or-restart-needed.ts";
import { notPaused } from "../../core/plan/checks/preconditions.ts";
import type { NetworkTestDependencies } from "./probe-port.ts";
import { createSharedTestPod, type TestPodState } from "./shared-test-pod.ts";
import { createMemberPortTester, type MemberPortState, type MemberPortTester } from "./test-member-port.ts";

export interface NetworkState extends MemberPortState, TestPodState {}

/** Tells whether the network enforces a cluster's NetworkPolicy. It tests a member or, during a hold, the shared test pod. */
export interface NetworkSource extends Pick<MemberPortTester, "refresh"> {
  observe(state: NetworkState, observation: Observation, signal: AbortSignal): Promise<NetworkVerdict>;
}

export function createNetworkSource(deps: NetworkTestDependencies, onChange: (key: string) => void): NetworkSource {
  const members = createMemberPortTester({ ...deps, onChange });
  const testPod = createSharedTestPod(deps);
  return {
    refresh: members.refresh,
    async observe(state, observation, signal) {
      const verdict = members.observe(state, observation);
      if (isHeld(observation)) return testPod.observe(state, observation, signal);
      await testPod.release(state, observation, signal);
      return verdict;
    },
  };
}

function isHeld(observation: Observation): boolean {
  const ledger = observedLedger(observation);
  if (ledger?.networkTest !== "Failed" || !ledger.stopped) return false;
  const context = clusterContext(observation);
  return context.cluster.spec.network.policy !== "None" && !isStopRequested(context) && !notPaused(context);
}
