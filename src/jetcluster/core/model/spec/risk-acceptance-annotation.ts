import { annotation } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { Observation } from "../observation.ts";
import { observedLedger } from "../observed-ledger.ts";

/**
 * The actions that the user can accept by annotation. An acceptance is valid once, for one generation of the spec.
 * - lose-data: continue with the requested change although jobs or maps lose state.
 * - acknowledge-loss: confirm having seen a loss that has already happened.
 * - restore-archive: restore the newest archive into a cluster that has lost all in-memory state.
 * - lower-job-quorum: lower the quorum of the protected jobs in an archive to that of a cluster of the new size.
 * - submit-again: change the engine's minor version. Jobs then do not resume automatically, and users resubmit each one
 * from its saved state.
 * - exceed-memory: continue with the requested change although the data may not fit in the members' heaps.
 */
const acceptableActions = [
  "lose-data",
  "acknowledge-loss",
  "restore-archive",
  "lower-job-quorum",
  "submit-again",
  "exceed-memory",
] as const;
export type AcceptedAction = (typeof acceptableActions)[number];

/**
 * Returns the annotation value that accepts an action: `<uid>/<generation>/<action>`. Editing the spec or recreating
 * the JetCluster invalidates the value. Once the ledger records a value as used, the next value gets a counter, so that
 * a leftover annotation cannot accept something that the user has not seen.
 */
export function acceptanceValue(
  { uid, generation }: { readonly uid: string; readonly generation?: number | undefined },
  used: string | undefined,
  action: AcceptedAction,
): string {
  const text = `${uid}/${generation}/${action}`;
  if (used === text) return `${text}/2`;
  const times = used?.startsWith(`${text}/`) ? Number(used.slice(text.length + 1)) : 0;
  return times > 0 ? `${text}/${times + 1}` : text;
}

/** Returns the annotation value that currently accepts the action. See `acceptanceValue`. */
export function requiredAcceptValue(observation: Observation, action: AcceptedAction): string {
  const used = observedLedger(observation)?.accepted;
  return acceptanceValue(observation.cluster.metadata, used, action);
}

export function userAccepted(observation: Observation, action: AcceptedAction): boolean {
  return observation.cluster.metadata.annotations?.[annotation.accept] === requiredAcceptValue(observation, action);
}

/**
 * Returns the annotation value with which the user has acknowledged a loss, if any. For backward compatibility,
 * lose-data also acknowledges a loss.
 * @param isForStop True if lose-data would apply to a requested stop, and therefore does not count here.
 */
export function lossAcknowledgement(observation: Observation, isForStop = false): string | undefined {
  const acknowledgingActions = isForStop
    ? (["acknowledge-loss"] as const)
    : (["acknowledge-loss", "lose-data"] as const);
  const action = acknowledgingActions.find((one) => userAccepted(observation, one));
  return action && requiredAcceptValue(observation, action);
}

/**
 * Returns the annotation's value if it is neither valid nor already used, for example because it is misspelled or was
 * written for an earlier spec. The user who wrote it would otherwise wait in vain.
 */
export function ineffectiveAcceptance(observation: Observation): string | undefined {
  const given = observation.cluster.metadata.annotations?.[annotation.accept];
  const used = observedLedger(observation)?.accepted === given;
  return used || acceptableActions.some((action) => userAccepted(observation, action)) ? undefined : given;
}

/**
 * Returns the ledger field that marks the current acceptance as used. It is needed when a loss is first recorded, and
 * when a lost ledger is rebuilt. An acceptance that already exists at that moment was given for something else, such as
 * a drain or an earlier loss. If it stayed valid, the user would never be asked about the new loss.
 */
export function consumeExistingAcceptance(observation: Observation): { readonly accepted?: string } {
  const left = acceptableActions.find((action) => userAccepted(observation, action));
  return left === undefined ? {} : { accepted: requiredAcceptValue(observation, left) };
}

/** Returns the kubectl command that accepts the action, for use in remedies. */
export function acceptCommand(observation: Observation, action: AcceptedAction): string {
  const { name, namespace } = observation.cluster.metadata;
  return `kubectl annotate --overwrite -n ${namespace} jetcluster ${name} ${annotation.accept}=${requiredAcceptValue(observation, action)}`;
}
