import type { EventReason } from "../../../api/reasons/cluster-events.ts";
import type { Ledger } from "../ledger/ledger.ts";
import type { OperationKind } from "../ledger/operation.ts";
import type { Effect, Step } from "../plan/step/step.ts";

type EffectOfKind<Kind extends Effect["kind"]> = Extract<Effect, { readonly kind: Kind }>;

/**
 * The event reason for each kind of effect. It is undefined for bookkeeping and for effects that a condition already
 * reports.
 */
const reasonByEffectKind: {
  readonly [Kind in Effect["kind"]]: (
    effect: EffectOfKind<Kind>,
    before: Ledger | undefined,
  ) => EventReason | undefined;
} = {
  CreateStatefulSet: () => "CreateStatefulSet",
  Scale: ({ from, to, ledger }, before) => {
    const done = completionReason(before, ledger);
    if (done) return done;
    if (to === 0) return "Stopping";
    if (from === 0) return "Starting";
    return to > from ? "ScalingUp" : "ScalingDown";
  },
  WriteLedger: ({ ledger, settings }, before) =>
    settings?.specHash ? "SettingsChanged" : completionReason(before, ledger),
  WriteTemplate: () => "WriteTemplate",
  DeletePod: () => "MemberReplaced",
  DeleteClaim: () => "DeleteClaim",
  ChangeClusterState: () => "ChangeClusterState",
  SuspendJob: () => "SuspendJob",
  ResumeJob: () => "ResumeJob",
  SetJobProtection: () => "SetJobProtection",
  LowerQuorums: () => "LowerQuorums",
  CreateArchiveJob: ({ run }) => {
    if (run.kind === "image" || run.kind === "upload") return undefined;
    return run.kind === "save" || run.kind === "backup" ? "BackupStarted" : "RestoreStarted";
  },
  BeginRestore: () => undefined,
  DeleteArchiveJob: () => undefined,
  AddFinalizer: () => undefined,
  RemoveFinalizer: () => undefined,
};

const completionReasons: { readonly [Kind in OperationKind]?: EventReason } = {
  Grow: "ScaledUp",
  Shrink: "ScaledDown",
  Roll: "RolledOut",
};

/** Returns the reason for an operation, save or restore that ends with this ledger write. */
function completionReason(before: Ledger | undefined, after: Ledger): EventReason | undefined {
  if (!before) return undefined;
  const { operation: was } = before;
  const { operation: is, archive, lastOperation } = after;
  if (archive && !before.stopped && archive.nonce !== before.archive?.nonce) return "BackupCompleted";
  if (is?.archive !== undefined && is.failure !== undefined && was?.failure === undefined) return "BackupFailed";
  if (was?.step === "Loading" && is?.step === "Loaded") return "RestoreCompleted";
  const hasJustFinished = lastOperation?.finishedAt !== before.lastOperation?.finishedAt;
  return hasJustFinished && lastOperation?.result === "Succeeded" ? completionReasons[lastOperation.kind] : undefined;
}

/** The fields of the Kubernetes event that reports an effect. */
export interface EffectEvent {
  readonly type: "Normal" | "Warning";
  readonly reason: EventReason;
  readonly action: Effect["kind"];
}

/**
 * Returns the event to emit for an effect, if any.
 * @param before The ledger from which the effect was planned.
 */
export function eventForEffect(
  { effect, warning }: Extract<Step, { readonly kind: "effect" }>,
  before: Ledger | undefined,
): EffectEvent | undefined {
  const toReason = reasonByEffectKind[effect.kind] as (
    effect: Effect,
    before: Ledger | undefined,
  ) => EventReason | undefined;
  const reason = warning ?? toReason(effect, before);
  if (reason === undefined) return undefined;
  const isWarning = warning !== undefined || reason === "BackupFailed";
  return { type: isWarning ? "Warning" : "Normal", reason, action: effect.kind };
}
