import { incompatibleSerializationKeys } from "../../../../api/jetcluster/engine-keys/state-compatibility.ts";
import {
  keepsStateOnMemberVolumes,
  keepsStateWhenStopped,
  usesArchive,
} from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { Archive } from "../../ledger/archive-schema.ts";
import { acceptSubmitAgain } from "../../ledger/transitions.ts";
import type { ClusterContext, LedgerContext } from "../../model/cluster-context.ts";
import { nameAndId, unfinishedJobs } from "../../model/jobs/jobs.ts";
import type { SharedSettingChange } from "../../model/observation.ts";
import { acceptCommand, requiredAcceptValue, userAccepted } from "../../model/spec/acceptance.ts";
import { canReadVersion } from "../../model/spec/engine-capabilities.ts";
import { isOtherMinorVersion, isResubmitAccepted, minorVersion } from "../archive/archive-restore.ts";
import { firstBlocker, type Gate, jobsKnown } from "../checks/gates.ts";
import { ipFamilyAvailable } from "../checks/ip-family.ts";
import { placementKnown } from "../checks/placement.ts";
import { catalogKnown, lostSqlObjects } from "../checks/sql-catalog.ts";
import { noRestartBehindStuckPods } from "../scaling/rolling-update.ts";
import { planEffect } from "../step/effect.ts";
import { type Blocker, type Step, waitOrBlocked } from "../step/step.ts";
import { stop } from "./stop.ts";

/**
 * Restarts the whole cluster for a setting that all members must share. The members are not stopped if they or their
 * state could not come back.
 */
export function fullRestart(context: LedgerContext): Step {
  const stateGates = keepsStateWhenStopped(context)
    ? [minorVersionCompatible, stateStaysReadable, noRestartBehindStuckPods]
    : [];
  const blocker = firstBlocker(context, [ipFamilyAvailable, placementKnown, ...stateGates]);
  if (blocker) return waitOrBlocked(blocker);
  return recordResubmitAcceptance(context) ?? stop(context, "Restart");
}

/**
 * Records the submit-again acceptance before the stop, because the stop may need another acceptance in the same
 * annotation.
 */
function recordResubmitAcceptance(context: LedgerContext): Step | undefined {
  const { version } = context.engine;
  const needsResubmit = usesArchive(context) && isOtherMinorVersion(context, context.ledger);
  if (!needsResubmit || !userAccepted(context, "submit-again")) return undefined;
  const next = acceptSubmitAgain(context.ledger, version, requiredAcceptValue(context, "submit-again"));
  const message = `accepted: jobs must be submitted again with ${version}`;
  return planEffect(context, { kind: "WriteLedger", ledger: next }, message);
}

/**
 * Jobs that one minor version saved cannot resume in another, because their records are bound to the version (observed
 * on real engines).
 */
const minorVersionCompatible: Gate<LedgerContext> = (context) => {
  const { version: before } = context.ledger;
  if (minorVersion(context.engine.version) === minorVersion(before)) return undefined;
  return keepsStateOnMemberVolumes(context) ? checkNoJobsLeft(context, before) : checkResubmitAccepted(context);
};

/**
 * With another minor version, an archive restores the maps and the state of jobs. The user must then resubmit the jobs
 * from that state.
 */
function checkResubmitAccepted(context: LedgerContext): Blocker | undefined {
  const { version: before } = context.ledger;
  if (!canReadVersion(context.engine, before)) {
    const needed = "a 5.x engine: stand-alone Jet 4.x cannot read anything that 5.x saves";
    return { ...minorVersionChanged(context, before), needed, remedy: `set spec.version to ${before}` };
  }
  const unknown = firstBlocker(context, [jobsKnown]);
  if (unknown || isResubmitAccepted(context)) return unknown;
  const jobs = unfinishedJobs(context);
  const { stateSize } = context;
  const catalog = lostSqlObjects(context, before, stateSize?.known ? stateSize.sqlObjects : 0);
  const unread = catalogKnown(context, before);
  if (unread || (jobs.length === 0 && catalog === undefined)) return unread;
  const changed = minorVersionChanged(context, before);
  const observed = catalog === undefined ? changed.observed : `${changed.observed}. ${catalog}`;
  if (jobs.length === 0) {
    const remedy = `make sure that you have the statements that created them. Then, to upgrade with all members stopped: ${acceptCommand(context, "submit-again")}. Or set spec.version to ${before}`;
    return { ...changed, observed, needed: "your confirmation", remedy, accepts: ["submit-again"] };
  }
  return {
    ...changed,
    observed,
    needed:
      "your confirmation that you will submit the jobs again: another minor version keeps their state, but cannot start them automatically",
    remedy: `to proceed, with all members stopped during the change: ${acceptCommand(context, "submit-again")}. Afterwards, submit each job again from its state: ${jobs.map(nameAndId).join(", ")}. Or set spec.version to ${before}`,
    accepts: ["submit-again"],
  };
}

/** Members with the new configuration must be able to read the saved state. */
export const stateStaysReadable: Gate = ({ sharedChanges }) => checkSharedChanges(sharedChanges);

function checkSharedChanges(sharedChanges: readonly SharedSettingChange[]): Blocker | undefined {
  const lost = sharedChanges.filter(({ keepsState }) => !keepsState).map(({ key }) => `config.${key}`);
  return lost.length === 0
    ? undefined
    : stateUnreadable(lost, `set ${lost.length === 1 ? "this key" : "these keys"} back`);
}

/**
 * Like `stateStaysReadable`, for an archive. It compares against the settings that the archive was saved with, not
 * those that members have had since. A JetCluster that was recreated with other settings cannot read the archive, and
 * the edit that reverts them must not be refused.
 */
export function archiveStaysReadable({ savedWith }: Archive): Gate {
  if (!savedWith) return stateStaysReadable;
  return (context) => {
    const lost = incompatibleSerializationKeys(savedWith, context.savedWith.wanted);
    if (lost.length === 0) {
      return checkSharedChanges(context.sharedChanges.filter(({ key }) => !key.startsWith("hazelcast.serialization.")));
    }
    const keys = lost.map((key) => ({ name: `config.hazelcast.${key}`, value: savedWith[key] }));
    const revertHint = keys.map(({ name, value }) =>
      value === undefined ? `remove ${name}` : `set ${name} to ${value}`,
    );
    return stateUnreadable(
      keys.map(({ name }) => name),
      revertHint.join(" and "),
    );
  };
}

/** @param revertHint the edit that makes the state readable again */
function stateUnreadable(keys: readonly string[], revertHint: string): Blocker {
  return {
    check: "ConfigurationLosesState",
    observed: `the spec changes ${keys.join(", ")}`,
    needed: "a configuration with which members can read what the cluster has saved, or will save before it stops",
    remedy: `${revertHint}; or, to change ${keys.length === 1 ? "it" : "them"} and lose jobs and maps, set spec.losslessRestart.mode to Disabled in the same edit, and then run the command that the status shows`,
  };
}

/** The members' volumes can be used by the next minor version, but jobs cannot. */
function checkNoJobsLeft(context: ClusterContext, before: string): Blocker | undefined {
  const unknown = firstBlocker(context, [jobsKnown]);
  const jobs = unfinishedJobs(context);
  if (unknown || jobs.length === 0) return unknown;
  return {
    ...minorVersionChanged(context, before),
    remedy: `set spec.version to ${before}; or, to change it, cancel these jobs and submit them again afterwards: ${jobs.map(nameAndId).join(", ")}`,
  };
}

/**
 * Like `minorVersionCompatible`, for a stopped cluster whose state is on volumes. No job can be canceled while no
 * member runs, so the cluster must start with the old version before it can change to another.
 */
export const stoppedJobsVersionMatches: Gate<LedgerContext> = (context) => {
  const { version: before, jobs } = context.ledger;
  const { stopped = [] } = jobs ?? {};
  if (stopped.length === 0 || minorVersion(context.engine.version) === minorVersion(before)) return undefined;
  return {
    ...minorVersionChanged(context, before),
    observed: `the cluster was stopped with ${before}; the spec requests ${context.engine.version}`,
    remedy: `set spec.version to ${before}; or, to change it, start with ${before}, cancel these jobs, change it then and submit them again: ${stopped.map(nameAndId).join(", ")}`,
  };
};

/** Returns the blocker without a remedy, because the remedy depends on what would be lost. */
export function minorVersionChanged({ engine }: ClusterContext, before: string): Omit<Blocker, "remedy"> {
  return {
    check: "MinorVersionChanged",
    observed: `the cluster runs ${before}; the spec requests ${engine.version}`,
    needed: `an engine of minor version ${minorVersion(before)}: another minor version cannot restore the jobs`,
  };
}
