import type { JetJob, JetJobStatus } from "../../api/jetjob/jet-job.ts";
import type { JobDeployer } from "../../engine/deploy/job-deployer.ts";
import type { EngineJobs, PooledJobsClient } from "../../engine/jobs/client.ts";
import type { EngineRest } from "../../engine/rest/client.ts";
import type { OperatorSettings } from "../../jetcluster/core/desired/desired-state-inputs.ts";
import type { KubeClient } from "../../kube/client/client.ts";
import type { Clock } from "../../kube/clock.ts";
import type { EventRecorder } from "../../kube/events/recorder.ts";
import type { Logger } from "../../observability/logger.ts";
import type { JobObservation } from "../core/model/observation.ts";
import type { JobStep } from "../core/plan/step/step.ts";
import type { JobCaches } from "./informer-caches.ts";
import type { FlowSampler } from "./observe/sample-job-flow.ts";

export interface JobEngineClients {
  readonly rest: Pick<EngineRest, "health">;
  readonly jobs: Pick<EngineJobs, "exportedSnapshots" | "storedEntries" | "suspend" | "resume">;
  /** It must not be shared with another controller, because a pooled connection serves one caller at a time. */
  readonly pooledJobs: Pick<PooledJobsClient, "list" | "details">;
  readonly deployer: JobDeployer;
}

interface ObservedJob {
  readonly jetJob: JetJob;
  readonly status: JetJobStatus;
  readonly observation: JobObservation;
}

/** Everything that the JetJob controller needs from outside. The simulation provides models instead. */
export interface JobControllerDependencies {
  readonly client: KubeClient;
  readonly caches: JobCaches;
  readonly engine: JobEngineClients;
  /** The simulation has none, because it does not model items. */
  readonly sampleFlow?: FlowSampler;
  /** Whether the operator has its certificate for a cluster with TLS. Assumed if this is absent. */
  readonly hasCertificate?: (clusterKey: string) => boolean;
  readonly events: Pick<EventRecorder, "record">;
  readonly settings: OperatorSettings;
  readonly isLeader: () => boolean;
  /** Returns milliseconds since the epoch. */
  readonly now: () => number;
  readonly clock: Pick<Clock, "monotonic">;
  readonly logger?: Logger | undefined;
  /** Called with each status that is published, and with undefined when the JetJob is gone. */
  readonly onObserved: (key: string, observed: ObservedJob | undefined) => void;
  /** Replaces the planner, so that the simulation can show that it detects a faulty one. */
  readonly plan?: ((observation: JobObservation) => JobStep) | undefined;
}
