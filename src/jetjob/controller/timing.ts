/**
 * The timing of the JetJob controller: when it reconciles again, how late its status may be, and how long it reuses what
 * it has read. A deadline that changes a decision belongs to its rule in core/.
 */

import type { GrowingInterval } from "../../runtime/poll-interval.ts";

/** A change of the cluster's status also triggers a reconcile, so most changes of a job are noticed sooner. */
export const idleMillis = 10_000;

/** The requeue delay of a wait that nothing below shortens. */
export const waitingMillis = 1_000;

/** The time that the engine or the cache gets to show an effect, so that the effect is rarely repeated. */
export const afterEffectMillis = 50;

/** While the job is being replaced, every poll interval adds to the pause of its output. */
export const pausedPolling: GrowingInterval = { minMillis: 20, maxMillis: waitingMillis, share: 0.02 };

/** A helper pod takes seconds to start, and more frequent polls would compete with it for the CPU. */
export const podPolling: GrowingInterval = { minMillis: 50, maxMillis: waitingMillis, share: 0.02 };

/** While a job is running, a poll interval adds only to the duration of the rollout. */
export const runningPolling: GrowingInterval = { minMillis: 100, maxMillis: waitingMillis, share: 0.04 };

/** How long a wait is observed in depth. A longer one must not keep loading the API server and all members. */
export const deepWaitMillis = 3_000;

/** The requeue delay after a rejected write or command, which has its own backoff. */
export const rejectedRetryMillis = 1_000;

/** How long a status that is about to be replaced may stay unwritten. */
export const maxStatusDelayMillis = 3_000;

/** A job that was resumed by hand must not be canceled, so a slow observation or write requires a new observation. */
export const maxObservationAgeMillis = 250;

/** The JetJobs of an idle cluster share a list that is up to this old. */
export const sharedListMillis = 5_000;

/**
 * For this long after the controller has written the ledger, it uses the written version instead of an older cached
 * one. If the ConfigMap is deleted in that time, a routine observation notices it only afterward.
 */
export const ownWriteMillis = 10_000;

/** The events of a helper are read only after it has been pending for this long. A Job gets its pod within a second. */
export const explainAfterMillis = { Job: 4_000, Pod: 15_000 };

/** How long after its start the operator may lack a cluster's certificate before the JetJobs report that they cannot connect. */
export const certificateWaitMillis = 30_000;

/** The samples of a job's item counts. */
export const flowTiming = {
  /** Slightly less than the time between two reconciles of an idle JetJob, so that each of them takes a sample. */
  intervalMillis: 8_000,
  /** Without a sample for this long, the counts no longer describe the present. */
  maxAgeMillis: 60_000,
};

/** The attempts to list a cluster's jobs. */
export const jobListTiming = {
  /** No attempt begins after this time, because the status says that the job runs for as long as the list takes. */
  attemptsMillis: 15_000,
  /** The pause lets all JetJobs of the cluster report a timeout. It is longer than a status write may be delayed. */
  timeoutPauseMillis: 6_000,
};

/** An archive pod that has not started after this long may be waiting for the volume that a JetJob's helper has mounted. */
export const sourcePodStartMillis = 10_000;
