import type { V1ContainerStatus, V1Pod } from "@kubernetes/client-node";
import { inspect } from "../../../../api/common/obstacle.ts";
import {
  classesPrefix,
  engineContainerName,
  secretsContainerName,
} from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { Cause } from "../../messages/common-remedies.ts";
import { extractTerminationCause } from "../../messages/extract-termination-cause.ts";
import type { PodRef } from "../../messages/kubectl-commands.ts";
import type { OtherContainer } from "./pod-facts.ts";

/** Interprets the statuses of the init containers and sidecars in a member's pod. */

/** The waiting reasons of a container that is starting normally. */
export const normalWaitingReasons = new Set(["ContainerCreating", "PodInitializing"]);

/** Returns the first failing container or, if none fails, the first running container that is not ready. */
export function unreadyContainer({ status }: V1Pod): OtherContainer | undefined {
  const all = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const unready = all
    .filter(({ name, ready }) => name !== engineContainerName && !ready)
    .map((each) => ({ name: each.name, failure: containerFailure(each), runs: each.state?.running !== undefined }));
  const found = unready.find(({ failure }) => failure !== undefined) ?? unready.find(({ runs }) => runs);
  return found && { name: found.name, failure: found.failure };
}

export function hasSidecar({ status }: V1Pod): boolean {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].some(
    ({ name, state }) => state?.running !== undefined && name !== engineContainerName && name !== secretsContainerName,
  );
}

function containerFailure({ name, state, lastState }: V1ContainerStatus): string | undefined {
  const { reason, message } = state?.waiting ?? {};
  const isBackOff = reason === "CrashLoopBackOff";
  const end = state?.terminated ?? lastState?.terminated;
  if (reason && !normalWaitingReasons.has(reason) && !(isBackOff && end))
    return [reason, message?.slice(0, 300)].filter(Boolean).join(": ");
  if (!end || (end.exitCode === 0 && (!isBackOff || name === secretsContainerName))) return undefined;
  const terminationCause = end.reason === "OOMKilled" ? end.reason : extractTerminationCause(end.message);
  return [`ended with exit code ${end.exitCode}`, terminationCause].filter(Boolean).join(": ");
}

export function explainContainer({ name, failure }: OtherContainer, pod: PodRef): Cause {
  const command = `kubectl logs -n ${pod.namespace} ${pod.name} -c ${name}`;
  const entry = name.startsWith(classesPrefix) ? name.slice(classesPrefix.length) : undefined;
  const what = entry === undefined ? `container ${name}` : `classPath entry ${entry}`;
  if (failure === undefined)
    return { observed: `waits for ${what}`, remedies: [inspect(command, "if this persists, read its log")] };
  const action =
    entry === undefined
      ? "correct that container, in spec.podTemplate or where it is injected"
      : "correct that entry of spec.classPath, or what it points to";
  return { observed: `${what}: ${failure}`, remedies: [{ action }, inspect(command)] };
}

/**
 * Returns the names in `config.secrets` whose values have changed since the engine read them. See
 * src/jetcluster/core/desired/engine-config/inject-config-secrets.ts.
 * @anyText The message is a list of names.
 */
export function changedSecrets({ status }: V1Pod, engineStartedAt: number | undefined): string[] | undefined {
  const watcher = status?.containerStatuses?.find(({ name }) => name === secretsContainerName);
  const end = watcher?.state?.terminated ?? watcher?.lastState?.terminated;
  if (end?.exitCode !== 0 || Date.parse(String(end.finishedAt)) < (engineStartedAt ?? Number.POSITIVE_INFINITY))
    return undefined;
  return end.message?.trim().split(" ");
}
