import type { V1JobSpec, V1PodStatus } from "@kubernetes/client-node";
import { resources } from "../../../src/kube/resource-types.ts";
import type { ApiServer, StoredObject } from "./api-server.ts";
import { controllerReference } from "./controller-reference.ts";
import type { Random } from "./random.ts";
import type { Timeline } from "./timeline.ts";

const author = "job-controller";

interface JobSpec {
  readonly activeDeadlineSeconds?: number;
  readonly backoffLimit: number;
  readonly template: StoredObject;
}

/** The delay before the first replacement of a failed pod. It doubles with each further failure. */
const retryMillis = 10_000;

/**
 * Models Kubernetes Jobs. It runs one pod and replaces it when it fails or disappears, up to the backoff limit. The
 * Job's status reports a pod's end later than the pod's own status does.
 */
export class JobController {
  readonly #api: ApiServer;
  readonly #timeline: Timeline;
  readonly #random: Random;
  #pods = 0;
  /** The UIDs of failed pods, by the UID of their Job. */
  readonly #failed = new Map<string, Set<string>>();

  constructor(api: ApiServer, timeline: Timeline, random: Random) {
    this.#api = api;
    this.#timeline = timeline;
    this.#random = random;
    api.listen(({ resource, type, object }) => {
      if (resource === resources.jobs && type === "ADDED") this.#begin(object);
      if (resource === resources.pods && type !== "ADDED") this.#podChanged(object, type === "DELETED");
    });
  }

  #begin(job: StoredObject): void {
    const { activeDeadlineSeconds } = job.spec as unknown as JobSpec;
    this.#startPod(job);
    if (activeDeadlineSeconds === undefined) return;
    this.#timeline.after(activeDeadlineSeconds * 1_000, () => {
      if (!this.#stillThere(job) || finishedConditionType(this.#api.get(resources.jobs, job.metadata.name))) return;
      for (const pod of this.#podsOf(job)) this.#api.delete(author, resources.pods, pod.metadata.name);
      this.#end(job, "Failed", "DeadlineExceeded");
    });
  }

  #startPod(job: StoredObject, failed = 0): void {
    const { template } = job.spec as unknown as JobSpec;
    const later = failed === 0 ? 0 : retryMillis * 2 ** (failed - 1);
    this.#timeline.after(later + this.#random.between(20, 1_500), () => {
      if (!this.#stillThere(job) || finishedConditionType(this.#api.get(resources.jobs, job.metadata.name))) return;
      this.#api.create(author, resources.pods, {
        metadata: {
          name: `${job.metadata.name}-${"abcdefghij"[this.#pods++ % 10]}${failed || "x"}`,
          labels: { ...template.metadata.labels },
          ownerReferences: [controllerReference(resources.jobs, job)],
        },
        ...(template.spec && { spec: template.spec }),
        status: { phase: "Pending" },
      });
    });
  }

  #podChanged(pod: StoredObject, gone: boolean): void {
    const owner = pod.metadata.ownerReferences?.find((each) => each.kind === "Job");
    if (!owner) return;
    this.#timeline.after(this.#random.between(20, 1_500), () => {
      const job = this.#api.get(resources.jobs, owner.name);
      if (job?.metadata.uid !== owner.uid || finishedConditionType(job)) return;
      const { phase } = pod.status ?? {};
      if (phase === "Succeeded") this.#end(job, "Complete", "");
      else if (matchesFailurePolicy(job, pod)) this.#end(job, "Failed", "PodFailurePolicy");
      else if (phase === "Failed" || gone || failsByTerminating(job, pod)) this.#podFailed(job, pod);
    });
  }

  #podFailed(job: StoredObject, { metadata }: StoredObject): void {
    const { uid = "" } = job.metadata;
    const failed = this.#failed.get(uid) ?? new Set();
    if (failed.has(metadata.uid ?? "")) return;
    this.#failed.set(uid, failed.add(metadata.uid ?? ""));
    if (failed.size > (job.spec as unknown as JobSpec).backoffLimit) this.#end(job, "Failed", "BackoffLimitExceeded");
    else this.#startPod(job, failed.size);
  }

  #stillThere(job: StoredObject): boolean {
    const now = this.#api.get(resources.jobs, job.metadata.name);
    return now?.metadata.uid === job.metadata.uid && now?.metadata.deletionTimestamp === undefined;
  }

  #podsOf(job: StoredObject): StoredObject[] {
    return this.#api
      .list(resources.pods)
      .filter((pod) => pod.metadata.ownerReferences?.some((owner) => owner.uid === job.metadata.uid));
  }

  #end(job: StoredObject, type: "Complete" | "Failed", message: string): void {
    const lastTransitionTime = new Date(this.#timeline.now).toISOString();
    const condition = { type, status: "True", message, lastTransitionTime };
    this.#api.change(author, resources.jobs, job.metadata.name, (object) => ({
      ...object,
      status: { conditions: [condition] },
    }));
  }
}

export function finishedConditionType(job: StoredObject | undefined): string | undefined {
  return job?.status?.conditions?.[0]?.type;
}

/** A Job with a failure policy needs the pod's exit codes, so it waits until the pod has ended. */
function failsByTerminating(job: StoredObject, pod: StoredObject): boolean {
  return pod.metadata.deletionTimestamp !== undefined && !(job.spec as unknown as V1JobSpec).podFailurePolicy;
}

function matchesFailurePolicy(job: StoredObject, pod: StoredObject): boolean {
  const { rules = [] } = (job.spec as unknown as V1JobSpec).podFailurePolicy ?? {};
  const { containerStatuses = [] } = (pod.status ?? {}) as V1PodStatus;
  return containerStatuses.some(({ name, state }) =>
    rules.some(
      ({ onExitCodes }) =>
        onExitCodes?.containerName === name && onExitCodes.values.includes(state?.terminated?.exitCode ?? 0),
    ),
  );
}
