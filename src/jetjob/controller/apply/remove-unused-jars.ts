/** Removes uploaded jars from the cluster. A failure costs only memory, so it holds up nothing, and a later reconcile tries again. */

import { type JarRemoval, reservationMillis } from "../../../engine/deploy/stored-jars.ts";
import { hasEnded } from "../../../hazelcast/job-status.ts";
import { deletionPolicyInEffect } from "../../core/model/deletion-policy.ts";
import { hasUploadedJars, neededJars } from "../../core/model/needed-jars.ts";
import { clusterAvailable } from "../../core/plan/checks/cluster-available.ts";
import type { JobStep } from "../../core/plan/step/step.ts";
import type { EffectContext } from "./write-children.ts";

/** Runs when the needed jars have changed, and again when the reservation of an abandoned upload may have expired. */
export async function removeUnusedJars(context: EffectContext, step: JobStep): Promise<void> {
  const { deps, state, observation } = context;
  const { jetJob, engine, ledger: reading } = observation;
  if (step.kind === "effect" || reading.kind !== "ledger" || !hasUploadedJars(jetJob, reading.ledger)) return;
  if (!engine.known || clusterAvailable(observation)) return;
  // A job that the ledger has yet to recognize may need any of the jars.
  if (engine.jobs.some((job) => !hasEnded(job) && job.id !== reading.ledger.job?.id)) return;
  const needed = neededJars(jetJob, reading.ledger);
  const last = state.jarRemoval;
  const at = deps.clock.monotonic();
  if (last?.needed === String(needed) && at - last.at < reservationMillis) return;
  if (await remove(context, { isUnused: unusedExcept(context, needed) }))
    state.jarRemoval = { needed: String(needed), at };
}

/** An orphaned job keeps its stamp, and with it the jar that it runs. */
export async function removeJarsOfDeletedJob(context: EffectContext): Promise<void> {
  const { jetJob, ledger: reading } = context.observation;
  if (deletionPolicyInEffect(context.observation) === "Retain" || clusterAvailable(context.observation)) return;
  if (!hasUploadedJars(jetJob, reading.kind === "ledger" ? reading.ledger : {})) return;
  await remove(context, { isUnused: unusedExcept(context, []), release: jetJob.metadata.name });
}

/** A stamp speaks for a JetJob that was retained, or that has not been created again after a restore. */
function unusedExcept({ deps, observation }: EffectContext, needed: readonly string[]): JarRemoval["isUnused"] {
  const { namespace, name } = observation.jetJob.metadata;
  return ({ jetJob, sha256 }, stamp) =>
    jetJob === name
      ? !needed.includes(sha256) && !stamp?.includes(sha256)
      : stamp === undefined && !deps.caches.jetJobs.get(namespace, jetJob);
}

async function remove({ deps, target, signal }: EffectContext, removal: JarRemoval): Promise<boolean> {
  if (!target || !deps.isLeader()) return false;
  const answer = await deps.engine.deployer.removeJars(target, removal, signal);
  if (!answer.known) deps.logger?.warn("unused jars were not removed", { reason: answer.reason });
  return answer.known;
}
