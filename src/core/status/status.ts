import type { BlockedBy, Condition, JetClusterStatus, MemberStatus } from "../../api/jet-cluster.ts";
import { statusLimit } from "../../api/limits.ts";
import { annotation, label } from "../../api/names.ts";
import { acceptCommand, idleAcceptance } from "../evidence/accept.ts";
import { secondsLeft } from "../evidence/archive-progress.ts";
import { editCommand } from "../evidence/commands.ts";
import type { MemberFacts } from "../evidence/observation.ts";
import { inUse } from "../evidence/placement.ts";
import { presentSize } from "../evidence/sizes.ts";
import { isJoining } from "../evidence/views.ts";
import type { Ledger } from "../ledger.ts";
import { beginOf } from "../ledger-change.ts";
import type { Unmet } from "../plan/step.ts";
import { acceptancesOf } from "./acceptances.ts";
import { allStateKept, notKeptOf } from "./all-state-kept.ts";
import { rateOf } from "./archive-ready.ts";
import { type Assessment, largest, type Verdict } from "./assessment.ts";
import { backedUp, backupInBucketOf, lastBackupFailureOf } from "./backed-up.ts";
import { externalAccessReady } from "./external-access-ready.ts";
import { jobsOf } from "./jobs.ts";
import { jobsHealthy } from "./jobs-healthy.ts";
import { jobsProtected } from "./jobs-protected.ts";
import { jobsToSubmitOf } from "./jobs-to-submit.ts";
import { losslessReady } from "./lossless-ready.ts";
import { memorySafe } from "./memory-safe.ts";
import { minorityLossSafe } from "./minority-loss-safe.ts";
import { partitionsSafe } from "./partitions-safe.ts";
import { pendingTemplateOf } from "./pending-template.ts";
import { quorumMet } from "./quorum-met.ts";
import { ready } from "./ready.ts";
import { reconciling } from "./reconciling.ts";
import { secretsCurrent } from "./secrets-current.ts";
import { singleView } from "./single-view.ts";
import { stalled } from "./stalled.ts";
import { stateLost } from "./state-lost.ts";
import { suspended } from "./suspended.ts";
import { observedOf } from "./task.ts";
import { cut, secondsOf } from "./text.ts";
import { zoneLossSafe } from "./zone-loss-safe.ts";

const conditions = [
  ready,
  reconciling,
  stalled,
  suspended,
  singleView,
  partitionsSafe,
  quorumMet,
  jobsHealthy,
  jobsProtected,
  losslessReady,
  allStateKept,
  minorityLossSafe,
  memorySafe,
  stateLost,
];

/** Returns the conditions that apply only if the spec enables their feature. */
function conditionsOfFields({ cluster: { spec } }: Assessment) {
  return [
    ...(spec.backup ? [backedUp] : []),
    ...(spec.zoneAware ? [zoneLossSafe] : []),
    ...(spec.externalAccess ? [externalAccessReady] : []),
    ...(spec.config?.secrets?.length ? [secretsCurrent] : []),
  ];
}

/**
 * Builds the whole status. A timestamp changes only when the value it belongs to changes, so two reconciles in steady
 * state produce the same status.
 */
export function statusOf(a: Assessment): JetClusterStatus {
  const { observation, cluster } = a;
  const size = presentSize(observation);
  const divided = a.views.views.length > 1;
  const blockedBy = blockedByOf(a);
  const clusterState = clusterStateOf(a);
  return {
    ...(cluster.metadata.generation !== undefined && { observedGeneration: cluster.metadata.generation }),
    replicas: size,
    selector: `${label.cluster}=${cluster.metadata.name}`,
    version: a.ledger?.version ?? cluster.status?.version ?? observation.engine.version,
    readyMembers: observation.pods.filter((pod) => pod.ready && !pod.terminating).length,
    updatedMembers: updatedMembers(a),
    members: membersOf(a),
    ...(divided && { views: viewsOf(a) }),
    ...clusterIdOf(a),
    ...(clusterState !== undefined && { clusterState }),
    ...(a.quorum && {
      quorum: {
        ...a.quorum,
        ...(a.quorum.neededBy && { neededBy: cut(a.quorum.neededBy, statusLimit.name) }),
        live: a.live,
      },
      quorumSummary: `${a.live} of ${a.quorum.base}${a.quorum.neededBy === undefined ? "" : `, ${a.quorum.needed} needed`}`,
    }),
    ...jobsOf(a),
    ...jobsToSubmitOf(a),
    ...operationOf(a),
    ...notKeptOf(a),
    ...archiveOf(a),
    ...backupInBucketOf(a),
    ...lastBackupFailureOf(a),
    ...(blockedBy.length > 0 && { blockedBy }),
    ...acceptancesOf(a),
    ...pendingTemplateOf(a),
    conditions: [...conditions, ...conditionsOfFields(a)].map((of) => conditionOf(a, of(a))),
  };
}

function conditionOf(a: Assessment, verdict: Verdict): Condition {
  const previous = a.cluster.status?.conditions?.find((c) => c.type === verdict.type);
  const lastTransitionTime =
    previous?.status === verdict.status ? previous.lastTransitionTime : secondsOf(a.observation.now);
  const message = cut(withIdleAcceptance(a, verdict.message), statusLimit.message);
  return { ...verdict, message, observedGeneration: a.cluster.metadata.generation ?? 0, lastTransitionTime };
}

function blockedByOf(a: Assessment): BlockedBy[] {
  const previous = a.cluster.status?.blockedBy ?? [];
  return a.unmet.map((unmet) => ({
    check: unmet.check,
    observed: cut(observedOf(a, unmet), statusLimit.text),
    needed: cut(unmet.needed, statusLimit.text),
    remedy: cut(withIdleAcceptance(a, unmet.remedy), statusLimit.text),
    ...commandOf(a, unmet),
    since: previous.find((p) => p.check === unmet.check)?.since ?? secondsOf(a.observation.now),
  }));
}

/** The checks that fail because the spec cannot be fulfilled. Their remedy is to edit the spec again. */
const helpedByEdit: readonly string[] = [
  "ArchiveOfOtherVersion",
  "BelowProtectionMinimum",
  "ConfigurationLosesState",
  "JobsWouldStrand",
  "MinorVersionChanged",
  "RestartWaits",
];

/**
 * Returns the command that resolves a failed check. A command that is too long is omitted, because a truncated one
 * could do something else.
 */
function commandOf({ observation }: Assessment, { check, ...unmet }: Unmet): Pick<BlockedBy, "command"> {
  const [accepted] = unmet.accepts ?? [];
  const edit = helpedByEdit.includes(check) ? editCommand("jetcluster", observation.cluster.metadata) : undefined;
  const command = unmet.command ?? (accepted ? acceptCommand(observation, accepted) : edit);
  return command === undefined || command.length > statusLimit.text ? {} : { command };
}

/** If the text contains an accept command and the annotation has an ineffective value, appends that value. */
function withIdleAcceptance({ observation }: Assessment, text: string): string {
  if (!text.includes(`${annotation.accept}=`)) return text;
  const given = idleAcceptance(observation);
  return given === undefined ? text : `${text} (the annotation is "${cut(given, 100)}" now, which accepts nothing)`;
}

function membersOf(a: Assessment): MemberStatus[] {
  const master = largest(a.views)?.master;
  // A user may have scaled the StatefulSet manually to more pods than the status can list.
  return a.observation.pods.slice(0, statusLimit.members).map((pod) => {
    const facts = a.observation.members.find((m) => m.podUid === pod.uid);
    const [zone, publicAddress] = [inUse(pod, "zone"), inUse(pod, "public-address")];
    return {
      pod: pod.name,
      ...(pod.address !== undefined && { address: pod.address }),
      ...(zone !== undefined && { zone }),
      ...(publicAddress !== undefined && { publicAddress: cut(publicAddress, statusLimit.name) }),
      state: pod.terminating ? "Leaving" : stateOf(a, facts),
      ...(facts?.known && {
        uuid: facts.uuid,
        master: facts.uuid === master,
        safe: facts.safe && facts.migrations === 0,
      }),
    };
  });
}

function stateOf(a: Assessment, facts: MemberFacts | undefined): string {
  if (!facts?.known) return "Unknown";
  if (isJoining(facts, a.observation)) return "Joining";
  return facts.nodeState === "PASSIVE" && facts.clusterState === "ACTIVE" ? "Leaving" : "Joined";
}

function viewsOf(a: Assessment): NonNullable<JetClusterStatus["views"]> {
  return a.views.views.slice(0, statusLimit.members).map((view) => ({
    members: view.members.slice(0, statusLimit.members).map((m) => m.address),
    heldBy: view.heldBy.slice(0, statusLimit.members),
  }));
}

function clusterStateOf(a: Assessment): string | undefined {
  const states = new Set(a.observation.members.flatMap((m) => (m.known ? [m.clusterState] : [])));
  return states.size === 0 ? undefined : [...states].sort().join(", ");
}

/**
 * Without a ledger, the status keeps its previous cluster ID, so that a recreated cluster can be distinguished from the
 * original.
 */
function clusterIdOf({ ledger, cluster }: Assessment): Pick<JetClusterStatus, "clusterId"> {
  const clusterId = ledger ? ledger.clusterId : cluster.status?.clusterId;
  return clusterId === undefined ? {} : { clusterId };
}

function updatedMembers(a: Assessment): number {
  const applied = a.observation.statefulSet?.templateHash;
  return a.observation.pods.filter((pod) => pod.templateHash === applied && !pod.terminating).length;
}

function operationOf(a: Assessment): Pick<JetClusterStatus, "operation" | "lastOperation"> {
  const running = a.underWay;
  const last = a.ledger?.lastOperation;
  const first = a.unmet[0];
  return {
    ...(running && {
      operation: {
        kind: running.kind,
        from: running.from,
        to: running.to,
        step: doesToJobs(a) ?? running.step,
        startedAt: beginOf(running),
        stepStartedAt: running.startedAt,
        ...(first && { waitingFor: cut(`${first.check}: ${first.observed}`, statusLimit.text) }),
        ...progressOf(a),
      },
    }),
    ...(last && { lastOperation: lastOf(last) }),
  };
}

/**
 * Derives the step name from the planned effect, because the ledger does not record the job steps of a membership
 * change.
 */
function doesToJobs({ ledger, step }: Assessment): string | undefined {
  if (!ledger?.changing || step.kind !== "effect") return undefined;
  const words: Partial<Record<typeof step.effect.kind, string>> = {
    SuspendJob: "SuspendingJobs",
    SetJobProtection: "RefreshingQuorum",
    ResumeJob: "ResumingJobs",
  };
  return words[step.effect.kind];
}

function progressOf({ observation: { archiveProgress } }: Assessment) {
  if (!archiveProgress?.known || !archiveProgress.progress) return {};
  const { millisLeft: _, ...progress } = archiveProgress.progress;
  const left = secondsLeft(archiveProgress.progress);
  return { progress: { ...progress, ...(left !== undefined && { secondsLeft: left }) } };
}

function lastOf({ kind, result, finishedAt, message }: NonNullable<Ledger["lastOperation"]>) {
  return { kind, result, finishedAt, ...(message !== undefined && { message: cut(message, statusLimit.text) }) };
}

function archiveOf({ ledger }: Assessment): Pick<JetClusterStatus, "archive"> {
  if (!ledger?.archive) return {};
  const { generation, digest, at, version, entries, bytes, jobs, storedBytes, millis, live, location } = ledger.archive;
  const rate = rateOf(ledger.archive);
  const verifiedAt = live ? new Date(Date.parse(at) + (millis ?? 0)).toISOString() : at;
  return {
    archive: {
      ...{ generation, digest, verifiedAt, version, entries, bytes, jobs: live?.jobs ?? jobs.length },
      ...(live && { copiedSince: at }),
      ...(location !== undefined && { location }),
      ...(storedBytes !== undefined && { storedBytes }),
      ...(millis !== undefined && { seconds: Math.ceil(millis / 1_000) }),
      ...(rate !== undefined && { bytesPerSecond: rate }),
    },
  };
}
