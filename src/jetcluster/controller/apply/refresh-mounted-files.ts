/**
 * Makes the kubelet update the files that members have mounted. It does that by itself within about 90 seconds, and at once when
 * the pod changes. This only saves time: a refusal fails nothing, and only a member's report shows that it has the files.
 */

import { annotation, fieldManager } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { annotationPath } from "../../../kube/client/annotation-json-pointer.ts";
import type { KubeClient } from "../../../kube/client/client.ts";
import { ForbiddenError } from "../../../kube/errors.ts";
import { resources } from "../../../kube/resource-types.ts";
import type { Millis } from "../../../lib/millis.ts";
import type { Logger } from "../../../observability/logger.ts";
import type { PodFacts } from "../../core/model/pods/pod-facts.ts";
import { fileRefreshTiming } from "../timing.ts";

export interface FileRefreshState {
  /** By subject, and then by the pod's UID. */
  fileRefreshes?: Map<string, ReadonlyMap<string, Attempts>>;
}

interface Attempts {
  readonly version: string;
  readonly count: number;
  /** Infinite after the last attempt. */
  readonly dueAt: Millis;
}

export interface FileRefresh {
  /** Names the files, so that each caller has its own backoff. */
  readonly subject: string;
  /** Identifies their content. The backoff starts again when it changes. */
  readonly version: string;
  readonly namespace: string;
  /** The pods whose members have not reported that version. */
  readonly pods: readonly Pick<PodFacts, "name" | "uid" | "startedAt" | "terminating">[];
  readonly now: Millis;
}

interface Writer {
  readonly client: Pick<KubeClient, "jsonPatch">;
  readonly log: Pick<Logger, "info">;
  readonly signal: AbortSignal;
}

/** Call it in every reconcile, because the kubelet may see a changed pod before it sees the new content. It never throws. */
export async function refreshMountedFiles(
  writer: Writer,
  state: FileRefreshState,
  refresh: FileRefresh,
): Promise<void> {
  const { subject, version, now } = refresh;
  const attempt = async (pod: FileRefresh["pods"][number]): Promise<[string, Attempts]> => {
    const known = state.fileRefreshes?.get(subject)?.get(pod.uid);
    const last = known?.version === version ? known : { version, count: 0, dueAt: now };
    if (now < last.dueAt) return [pod.uid, last];
    const pause =
      (await annotate(writer, refresh, pod)) === "Forbidden" ? undefined : fileRefreshTiming.pausesMillis[last.count];
    return [pod.uid, { version, count: last.count + 1, dueAt: now + (pause ?? Number.POSITIVE_INFINITY) }];
  };
  // The kubelet updates nothing in a pod that is being deleted, and a container starts with the current files.
  const running = refresh.pods.filter(({ startedAt, terminating }) => startedAt !== undefined && !terminating);
  if (running.length === 0) return void state.fileRefreshes?.delete(subject);
  const attempts = new Map(await Promise.all(running.map(attempt)));
  state.fileRefreshes ??= new Map();
  state.fileRefreshes.set(subject, attempts);
}

async function annotate(
  { client, log, signal }: Writer,
  { namespace, now }: FileRefresh,
  { name, uid }: FileRefresh["pods"][number],
): Promise<"Forbidden" | undefined> {
  const operations = [
    { op: "test", path: "/metadata/uid", value: uid },
    { op: "add", path: annotationPath(annotation.filesChangedAt), value: new Date(now).toISOString() },
  ] as const;
  const call = { signal: AbortSignal.any([signal, AbortSignal.timeout(fileRefreshTiming.requestMillis)]) };
  try {
    await client.jsonPatch({ resource: resources.pods, namespace, name }, operations, { fieldManager }, call);
    return undefined;
  } catch (error) {
    log.info("could not annotate a pod, so its mounted files may change up to 90 seconds late", {
      namespace,
      pod: name,
      error,
    });
    return error instanceof ForbiddenError ? "Forbidden" : undefined;
  }
}

/** An attempt that is overdue does not count, because its caller has stopped asking. */
export function millisUntilFileRefresh({ fileRefreshes }: FileRefreshState, now: Millis): number {
  const attempts = [...(fileRefreshes?.values() ?? [])].flatMap((byPod) => [...byPod.values()]);
  return Math.min(...attempts.map(({ dueAt }) => dueAt - now).filter((millis) => millis > 0));
}
