import type { JetClusterSpec } from "../../../api/jetcluster/jet-cluster.ts";
import type { ContainerTermination } from "../model/pods/pod-facts.ts";
import { describeCommand, editCommand, type PodRef, previousLogCommand } from "./kubectl-commands.ts";

/**
 * Exit codes caused by signals (128 plus the signal number). SIGKILL comes from the kernel or the kubelet, and SIGTERM
 * from the kubelet.
 */
const signals: Readonly<Record<number, string>> = { 137: "SIGKILL", 143: "SIGTERM" };

/** Returns whether a signal ended the container, unless the kubelet reports it as OOMKilled. */
export function wasKilledBySignal({ reason, exitCode }: ContainerTermination): boolean {
  return reason !== "OOMKilled" && signals[exitCode] !== undefined;
}

interface Explanation {
  readonly observed: string;
  readonly remedy: string;
  readonly command?: string;
}

type MemorySpec = Pick<JetClusterSpec, "resources" | "jvm">;

/**
 * Explains why a member's container terminated and suggests a remedy.
 * @param probe The kubelet's message, if it killed the container because a probe failed.
 */
export function explainTermination(
  end: ContainerTermination,
  spec: MemorySpec,
  pod: PodRef,
  probe: string | undefined,
): Explanation {
  const command = previousLogCommand(pod);
  const edit = editCommand("jetcluster", { namespace: pod.namespace, name: pod.cluster });
  if (end.reason === "OOMKilled") return { ...explainOomKill(spec), command: edit };
  if (end.outOfMemory && (probe !== undefined || wasKilledBySignal(end))) {
    return { observed: "ended after an OutOfMemoryError", remedy: memoryRemedy(spec), command: edit };
  }
  if (probe !== undefined) {
    return {
      observed: `ended by the kubelet: ${probe}`,
      remedy:
        "check the MemorySafe condition and the log for why the member did not respond; it may need more memory or more CPU (spec.resources)",
      command,
    };
  }
  const signal = signals[end.exitCode];
  if (signal !== undefined) {
    return {
      observed: `ended from outside with ${signal} (exit code ${end.exitCode})`,
      remedy: "check the pod's events for the cause: a failed probe, or a node that ran out of memory",
      command: describeCommand("pod", pod),
    };
  }
  const observed = `the engine ended with exit code ${end.exitCode}`;
  if (end.terminationMessage === undefined)
    return { observed, remedy: "check the log for why the engine exited", command };
  const observedWithCause = `${observed}: ${end.terminationMessage}`;
  if (end.terminationMessage.includes("OutOfMemoryError"))
    return { observed: observedWithCause, remedy: memoryRemedy(spec), command: edit };
  return {
    observed: observedWithCause,
    remedy: "correct the setting that the engine reports, in spec.config or spec.jvm.options",
    command: edit,
  };
}

function explainOomKill(spec: MemorySpec): Explanation {
  const limit = spec.resources?.limits?.["memory"];
  const why = limit === undefined ? "its node had no memory left" : `it used more than its memory limit of ${limit}`;
  return { observed: `killed because ${why} (OOMKilled)`, remedy: memoryRemedy(spec) };
}

function memoryRemedy({ resources, jvm }: MemorySpec): string {
  const share = `the heap is ${jvm.heapPercent} % of it`;
  return resources?.limits?.["memory"] === undefined
    ? `set spec.resources.limits.memory (${share}): without it each member takes its heap from the memory of the whole node`
    : `set a higher spec.resources.limits.memory (${share})`;
}
