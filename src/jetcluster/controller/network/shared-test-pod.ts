/**
 * Finds out when the network begins to enforce NetworkPolicies, while held clusters have no member to test. They take
 * turns to run one small pod, and all of them use its result.
 */

import type { V1Job } from "@kubernetes/client-node";
import { childNames, fieldManager, label } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { ApiError } from "../../../kube/errors.ts";
import { type KubeObject, resources } from "../../../kube/resource-types.ts";
import { helperPodContext } from "../../core/desired/desired-state-inputs.ts";
import { networkTestJob, networkTestPolicy, testPodPorts } from "../../core/desired/network-test-job.ts";
import type { NetworkVerdict } from "../../core/model/network/policy-evidence.ts";
import type { Observation } from "../../core/model/observation.ts";
import type { WorkOwner } from "../observe/background-work-abort-signal.ts";
import { isAnswerUnexplained, type NetworkTestDependencies } from "./probe-port.ts";

/** Each turn has a new pod, because enforcement may reach only new pods or new nodes. */
const turnMillis = 120_000;
/** A hold ends after this time without evidence, for example if the pod cannot run. */
const evidenceMillis = 300_000;

export interface TestPodState extends WorkOwner {
  /** When this process first saw the hold. */
  heldSince?: number | undefined;
}

export interface SharedTestPod {
  /** Returns the verdict for a held cluster, and runs the pod if it is this cluster's turn. */
  observe(state: TestPodState, observation: Observation, signal: AbortSignal): Promise<NetworkVerdict>;
  /** Ends the turn of a cluster that is not held, and deletes its pod. */
  release(state: TestPodState, observation: Observation, signal: AbortSignal): Promise<void>;
}

export function createSharedTestPod(deps: NetworkTestDependencies): SharedTestPod {
  let turn: { readonly state: TestPodState; readonly endsAt: number } | undefined;
  let result: { readonly verdict: "Open" | "Closed"; readonly at: number } | undefined;
  /** A pod that the API server refuses must not keep the status from being written. */
  const tolerate = (state: TestPodState) => (error: unknown) => {
    if (!(error instanceof ApiError)) throw error;
    deps.onError(state.key, error);
    return undefined;
  };
  const endTurn: SharedTestPod["release"] = async (state, observation, signal) => {
    if (turn?.state === state) turn = undefined;
    await deleteJob(deps, observation, signal).catch(tolerate(state));
  };
  return {
    async observe(state, observation, signal) {
      const now = deps.elapsed();
      state.heldSince ??= now;
      const isAbandoned = turn && (turn.state.lifetime.aborted || now > turn.endsAt + turnMillis);
      if (!turn || isAbandoned) turn = { state, endsAt: now + turnMillis };
      if (turn.state === state && now < turn.endsAt) {
        const verdict = await runTest(deps, observation, signal).catch(tolerate(state));
        if (verdict) result = { verdict, at: now };
      } else await endTurn(state, observation, signal);
      const current = result && result.at >= state.heldSince ? result : undefined;
      return now - (current?.at ?? state.heldSince) > evidenceMillis ? "Inconclusive" : (current?.verdict ?? "Testing");
    },
    release(state, observation, signal) {
      state.heldSince = undefined;
      return endTurn(state, observation, signal);
    },
  };
}

function findJob({ caches }: NetworkTestDependencies, { cluster: { metadata } }: Observation) {
  const { namespace } = metadata;
  const ref = { resource: resources.jobs, namespace, name: childNames(metadata.name).networkTest };
  const job = caches.jobs.get(namespace, ref.name);
  return { ref, job: job?.metadata?.labels?.[label.networkTestOf] === metadata.name ? job : undefined };
}

async function deleteJob(deps: NetworkTestDependencies, observation: Observation, signal: AbortSignal): Promise<void> {
  const { ref, job } = findJob(deps, observation);
  if (job) await deps.client.delete(ref, { uid: job.metadata?.uid, propagationPolicy: "Background" }, { signal });
}

/** Creates what is missing of the Job and its policy. Returns undefined until the pod gives a clear result. */
async function runTest(deps: NetworkTestDependencies, observation: Observation, signal: AbortSignal) {
  const { client, caches, settings } = deps;
  if (settings.archiveImage === undefined) return undefined;
  const context = helperPodContext(observation.cluster, observation.engine.version, settings);
  const { ref, job } = findJob(deps, observation);
  const { metadata = {} } =
    job ?? (await client.create<V1Job>(ref, networkTestJob(context), { fieldManager }, { signal }));
  const owners = caches.networkPolicies.get(ref.namespace, ref.name)?.metadata.ownerReferences ?? [];
  if (!owners.some(({ uid }) => uid === metadata.uid)) {
    const policy = { ...ref, resource: resources.networkPolicies };
    await client.apply<KubeObject>(
      policy,
      networkTestPolicy(context, metadata),
      { fieldManager, force: false },
      { signal },
    );
    return undefined;
  }
  const pod = caches.pods.ownedBy(metadata.uid ?? "")[0];
  const host = pod?.status?.podIP;
  const answers = async (port: number) =>
    host !== undefined && (await deps.probe({ host, port }, signal)) === "Answered";
  if (!pod || !(await answers(testPodPorts.open))) return undefined;
  if (await answers(testPodPorts.closed)) {
    const target = { pod, port: testPodPorts.closed, policy: ref.name };
    return (await isAnswerUnexplained(deps, target, signal)) ? ("Open" as const) : undefined;
  }
  // The pod may have ended meanwhile, or the network may have lost the packets.
  const isClosed = !(await answers(testPodPorts.closed)) && (await answers(testPodPorts.open));
  return isClosed ? ("Closed" as const) : undefined;
}
