import { unreadableBy } from "../../api/engine-keys/saved-with.ts";
import { keepsStateOnMemberVolumes, keepsStateWhenStopped, usesArchive } from "../../api/lossless-restart.ts";
import { acceptCommand, requiredAcceptValue, userAccepted } from "../evidence/accept.ts";
import { canRead } from "../evidence/capabilities.ts";
import { nameAndId, unfinishedJobs } from "../evidence/jobs.ts";
import type { Observation } from "../evidence/observation.ts";
import type { Archive, Ledger } from "../ledger.ts";
import { acceptSubmitAgain } from "../ledger-transitions.ts";
import { isOfOtherLine, isToSubmitAgain, lineOf } from "./archive-restore.ts";
import { planEffect } from "./evidence.ts";
import { firstUnmet, type Gate, jobsKnown } from "./gates.ts";
import { ipFamilyAvailable } from "./ip-family.ts";
import { placesKnown } from "./placement.ts";
import { noRestartBehindStuckPods } from "./roll.ts";
import { catalogKnown, lostSqlObjects } from "./sql-catalog.ts";
import { type Step, type Unmet, waitOrBlocked } from "./step.ts";
import { stop } from "./stop.ts";

/**
 * Restarts the whole cluster for a setting that all members must share. The members are not stopped if they or their
 * state could not come back.
 */
export function restart(observation: Observation, ledger: Ledger): Step {
  const ofState = keepsStateWhenStopped(observation)
    ? [sameLine(ledger), stateStaysReadable, noRestartBehindStuckPods]
    : [];
  const unmet = firstUnmet(observation, [ipFamilyAvailable, placesKnown, ...ofState]);
  if (unmet) return waitOrBlocked(unmet);
  return noteSubmitAgain(observation, ledger) ?? stop(observation, ledger, "Restart");
}

/**
 * Records the submit-again acceptance before the stop, because the stop may need another acceptance in the same
 * annotation.
 */
function noteSubmitAgain(observation: Observation, ledger: Ledger): Step | undefined {
  const { version } = observation.engine;
  const isAsked = usesArchive(observation) && isOfOtherLine(observation, ledger);
  if (!isAsked || !userAccepted(observation, "submit-again")) return undefined;
  const next = acceptSubmitAgain(ledger, version, requiredAcceptValue(observation, "submit-again"));
  const says = `accepted: jobs are to be submitted again with ${version}`;
  return planEffect(observation, { kind: "WriteLedger", ledger: next }, says);
}

/**
 * Jobs that one minor version saved cannot resume in another, because their records are bound to the version (observed
 * on real engines).
 */
function sameLine(ledger: Ledger): Gate {
  const { version: before } = ledger;
  return (observation) => {
    if (lineOf(observation.engine.version) === lineOf(before)) return undefined;
    return keepsStateOnMemberVolumes(observation)
      ? noJobLeft(observation, before)
      : jobsToSubmitAgain(observation, ledger);
  };
}

/**
 * With another minor version, an archive restores the maps and the state of jobs. The user must then resubmit the jobs
 * from that state.
 */
function jobsToSubmitAgain(observation: Observation, ledger: Ledger): Unmet | undefined {
  const { version: before } = ledger;
  if (!canRead(observation.engine, before)) {
    const needed = "an engine of 5.x: stand-alone Jet 4.x reads nothing that 5.x saves";
    return { ...minorVersionChanged(observation, before), needed, remedy: `set spec.version to ${before}` };
  }
  const unknown = firstUnmet(observation, [jobsKnown]);
  if (unknown || isToSubmitAgain(observation, ledger)) return unknown;
  const jobs = unfinishedJobs(observation);
  const { stateSize } = observation;
  const catalog = lostSqlObjects(observation, before, stateSize?.known ? stateSize.sqlObjects : 0);
  const unread = catalogKnown(observation, before);
  if (unread || (jobs.length === 0 && catalog === undefined)) return unread;
  const changed = minorVersionChanged(observation, before);
  const observed = catalog === undefined ? changed.observed : `${changed.observed}. ${catalog}`;
  if (jobs.length === 0) {
    const remedy = `make sure that you have the statements that created them. Then, to upgrade with all members stopped: ${acceptCommand(observation, "submit-again")}. Or set spec.version to ${before}`;
    return { ...changed, observed, needed: "your confirmation", remedy, accepts: ["submit-again"] };
  }
  return {
    ...changed,
    observed,
    needed:
      "your word that you submit the jobs again: another minor version keeps their state, and cannot start them by itself",
    remedy: `to go on, with all members stopped meanwhile: ${acceptCommand(observation, "submit-again")}. Afterwards submit each again from its state: ${jobs.map(nameAndId).join(", ")}. Or set spec.version to ${before}`,
    accepts: ["submit-again"],
  };
}

/** Members with the new configuration must be able to read the saved state. */
export const stateStaysReadable: Gate = ({ sharedChanges }) => {
  const lost = sharedChanges.filter(({ keepsState }) => !keepsState).map(({ key }) => `config.${key}`);
  return lost.length === 0 ? undefined : unreadable(lost, `set ${lost.length === 1 ? "this key" : "these keys"} back`);
};

/**
 * Like `stateStaysReadable`, for an archive. It compares against the settings that the archive was saved with, not
 * those that members have had since. A JetCluster that was recreated with other settings cannot read the archive, and
 * the edit that reverts them must not be refused.
 */
export function archiveStaysReadable({ savedWith }: Archive): Gate {
  if (!savedWith) return stateStaysReadable;
  return (observation) => {
    const lost = unreadableBy(savedWith, observation.savedWith.wanted);
    if (lost.length === 0) {
      return stateStaysReadable({
        ...observation,
        sharedChanges: observation.sharedChanges.filter(({ key }) => !key.startsWith("hazelcast.serialization.")),
      });
    }
    const keys = lost.map((key) => ({ name: `config.hazelcast.${key}`, value: savedWith[key] }));
    const back = keys.map(({ name, value }) => (value === undefined ? `take ${name} away` : `set ${name} to ${value}`));
    return unreadable(
      keys.map(({ name }) => name),
      back.join(" and "),
    );
  };
}

/** @param revertHint the edit that makes the state readable again */
function unreadable(keys: readonly string[], back: string): Unmet {
  return {
    check: "ConfigurationLosesState",
    observed: `the spec changes ${keys.join(", ")}`,
    needed: "a configuration with which members can read what the cluster has saved, or will save before it stops",
    remedy: `${back}; or, to change ${keys.length === 1 ? "it" : "them"} and lose jobs and maps, set spec.losslessRestart.mode to Disabled with it, and then run the command that status shows`,
  };
}

/** The members' volumes can be used by the next minor version, but jobs cannot. */
function noJobLeft(observation: Observation, before: string): Unmet | undefined {
  const unknown = firstUnmet(observation, [jobsKnown]);
  const jobs = unfinishedJobs(observation);
  if (unknown || jobs.length === 0) return unknown;
  return {
    ...minorVersionChanged(observation, before),
    remedy: `set spec.version to ${before}; or, to change it, cancel these jobs and submit them again afterwards: ${jobs.map(nameAndId).join(", ")}`,
  };
}

/**
 * Like `minorVersionCompatible`, for a stopped cluster whose state is on volumes. No job can be canceled while no
 * member runs, so the cluster must start with the old version before it can change to another.
 */
export function lineOfStoppedJobs({ version: before, jobs }: Ledger): Gate {
  return (observation) => {
    const { stopped = [] } = jobs ?? {};
    if (stopped.length === 0 || lineOf(observation.engine.version) === lineOf(before)) return undefined;
    return {
      ...minorVersionChanged(observation, before),
      observed: `the cluster was stopped with ${before}; the spec asks for ${observation.engine.version}`,
      remedy: `set spec.version to ${before}; or, to change it, start with ${before}, cancel these jobs, change it then and submit them again: ${stopped.map(nameAndId).join(", ")}`,
    };
  };
}

/** Returns the blocker without a remedy, because the remedy depends on what would be lost. */
export function minorVersionChanged({ engine }: Observation, before: string): Omit<Unmet, "remedy"> {
  return {
    check: "MinorVersionChanged",
    observed: `the cluster runs ${before}; the spec asks for ${engine.version}`,
    needed: `an engine of the ${lineOf(before)} line: another minor version cannot restore the jobs`,
  };
}
