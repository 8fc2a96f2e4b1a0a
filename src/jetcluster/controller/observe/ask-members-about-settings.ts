/**
 * Asks the members whether they can apply an edit in place, and afterward whether they have. Each request opens a
 * connection that the member logs, so a final answer is kept, and a cluster without such an edit is never asked.
 */

import type { MemberTarget } from "../../../engine/jobs/client.ts";
import type { Answer } from "../../../engine/known-or-unknown.ts";
import type { SettingsClient } from "../../../engine/member-settings.ts";
import type { SettingsReport, SettingsVerdict } from "../../../hazelcast/agent/settings-report.ts";
import type { KubeClient } from "../../../kube/client/client.ts";
import type { Logger } from "../../../observability/logger.ts";
import { clusterContext } from "../../core/model/cluster-context.ts";
import type { KnownMember } from "../../core/model/membership/member-facts.ts";
import type { Observation } from "../../core/model/observation.ts";
import { editForMembers, standingRefusal, wasChangedInPlace } from "../../core/model/settings/edit-in-place.ts";
import type { DesiredSettings, MemberSettings } from "../../core/model/settings/settings-facts.ts";
import { runningClusterName } from "../../core/model/spec/stop-or-restart-needed.ts";
import { notPaused } from "../../core/plan/checks/preconditions.ts";
import { type FileRefreshState, refreshMountedFiles } from "../apply/refresh-mounted-files.ts";
import { settingsTiming } from "../timing.ts";
import { selectMemberTarget } from "./select-member-to-query.ts";

export interface MemberSettingsState extends FileRefreshState {
  /** The answers to one question, by member UUID. */
  settingsAnswers?: { readonly question: string; readonly byMember: ReadonlyMap<string, Kept> } | undefined;
}

/** `Silent` is a member that has not answered, `Failed` one whose check has ended without a verdict, and `Behind` one that lacks the file. */
type Outcome =
  | SettingsVerdict
  | SettingsReport["outcome"]
  | { readonly kind: "Silent" }
  | { readonly kind: "Failed"; readonly cause: string }
  | { readonly kind: "Behind" };

interface Kept {
  readonly pod: string;
  readonly outcome: Outcome;
  readonly since: number;
  readonly askedAt: number;
  /** Whether an earlier answer has shown that the member lacked these settings. */
  readonly hasLacked: boolean;
}

export interface MemberSettingsSource {
  /** @param members all members if they form one complete view and no operation is in progress, and otherwise none */
  observe(
    state: MemberSettingsState,
    observation: Observation,
    members: readonly KnownMember[],
    signal: AbortSignal,
  ): Promise<MemberSettings | undefined>;
}

interface Dependencies {
  readonly engine: SettingsClient;
  readonly client: Pick<KubeClient, "jsonPatch">;
  readonly log: Pick<Logger, "info">;
  /** Returns monotonic time in milliseconds. */
  readonly elapsed: () => number;
}

export function createMemberSettingsSource(deps: Dependencies): MemberSettingsSource {
  return {
    async observe(state, observation, members, signal) {
      const answers = await collectAnswers(deps, state, { observation, members, signal });
      const lackFile = new Set(answers?.flatMap(({ pod, outcome }) => (outcome.kind === "Behind" ? [pod] : [])));
      await refreshMountedFiles({ ...deps, signal }, state, {
        subject: "settings",
        version: state.settingsAnswers?.question ?? "",
        namespace: observation.cluster.metadata.namespace,
        pods: observation.settings?.isInConfigMap ? observation.pods.filter(({ name }) => lackFile.has(name)) : [],
        now: observation.now,
      });
      if (!answers) return undefined;
      if (!editForMembers(observation)) return { behind: answers.flatMap(toBehind) };
      // Only a real verdict withdraws a refusal.
      const timeOut = (kept: Kept) => (standingRefusal(observation) ? undefined : overdueVerdict(kept));
      return { verdicts: answers.map((kept) => timeOut(kept) ?? toVerdict(kept)) };
    },
  };
}

interface Request {
  readonly observation: Observation;
  readonly members: readonly KnownMember[];
  readonly signal: AbortSignal;
}

async function collectAnswers(
  { engine, elapsed }: Dependencies,
  state: MemberSettingsState,
  { observation, members, signal }: Request,
): Promise<Kept[] | undefined> {
  const { settings, statefulSet } = observation;
  const ask = editForMembers(observation) ? askForVerdict : wasChangedInPlace(observation) && askForProgress;
  if (!settings || !ask || members.length === 0 || notPaused(clusterContext(observation))) {
    state.settingsAnswers = undefined;
    return undefined;
  }
  const question = `${settings.hash} ${statefulSet?.settings?.edits}`;
  const earlier = state.settingsAnswers?.question.startsWith(`${settings.hash} `) ? state.settingsAnswers : undefined;
  const known = earlier?.question === question ? earlier.byMember : undefined;
  const refresh = async (member: KnownMember): Promise<[string, Kept]> => {
    const last = known?.get(member.uuid);
    if (last && elapsed() - last.askedAt < lifetimeMillis(last)) return [member.uuid, last];
    const target = selectMemberTarget([member], runningClusterName(observation));
    const outcome = target ? await ask(engine, target, settings, signal) : silent;
    const hasLacked = showsLack(earlier?.byMember.get(member.uuid));
    return [member.uuid, nextKept(last, { pod: member.pod, outcome, since: elapsed(), askedAt: elapsed(), hasLacked })];
  };
  const byMember = new Map(await Promise.all(members.map(refresh)));
  state.settingsAnswers = { question, byMember };
  return [...byMember.values()];
}

/** An invalid edit is checked again, because the user may have corrected the entries on which an index failed. */
function lifetimeMillis({ outcome: { kind } }: Kept): number {
  if (kind === "Invalid") return settingsTiming.recheckMillis;
  if (kind === "Failed") return settingsTiming.retryMillis;
  return kind === "Accepted" || kind === "Applied" || kind === "NeedsRestart" ? Number.POSITIVE_INFINITY : 0;
}

function showsLack(kept: Kept | undefined): boolean {
  return kept !== undefined && (kept.hasLacked || ["Accepted", "Behind", "Applying"].includes(kept.outcome.kind));
}

/** A refusal or a failure lasts until the next verdict. A slow check that always fails would otherwise never become overdue. */
function nextKept(last: Kept | undefined, next: Kept): Kept {
  const { kind } = next.outcome;
  if (last?.outcome.kind === "Invalid" || last?.outcome.kind === "Failed") {
    if (kind === "Checking") return last;
    if (kind === "Silent" || kind === "Failed") return { ...last, askedAt: next.askedAt };
  }
  return last?.outcome.kind === kind ? { ...next, since: last.since } : next;
}

const silent = { kind: "Silent" } as const;

async function askForVerdict(
  engine: SettingsClient,
  target: MemberTarget,
  { file }: DesiredSettings,
  signal: AbortSignal,
): Promise<Outcome> {
  const report = await engine.report(target, signal);
  if (!report.known) return withoutAnswer(report);
  const outcome = report.value?.outcome;
  if (!outcome) return { kind: "NeedsRestart", reason: "its agent cannot change settings" };
  // After a failure, the member may have a part of the earlier edit.
  if ("reason" in outcome) return { kind: "NeedsRestart", reason: outcome.reason };
  if (outcome.kind === "Applying") return { kind: "Checking" };
  const verdict = await engine.check(target, file, signal);
  if (!verdict.known) return withoutAnswer(verdict);
  const { value } = verdict;
  return "reason" in value && value.isFailure ? { kind: "Failed", cause: value.reason } : value;
}

function withoutAnswer({ why, reason }: Extract<Answer<unknown>, { known: false }>): Outcome {
  return why === "NoAnswer" ? silent : { kind: "Failed", cause: reason };
}

async function askForProgress(
  engine: SettingsClient,
  target: MemberTarget,
  { hash }: DesiredSettings,
  signal: AbortSignal,
): Promise<Outcome> {
  const report = await engine.report(target, signal);
  if (!report.known || !report.value) return silent;
  return report.value.hash === hash ? report.value.outcome : { kind: "Behind" };
}

const isOverdue = ({ since, askedAt }: Kept) => askedAt - since >= settingsTiming.timeoutMillis;

type MemberVerdict = NonNullable<MemberSettings["verdicts"]>[number];

function overdueVerdict(kept: Kept): MemberVerdict | undefined {
  const { pod, outcome } = kept;
  if (!isOverdue(kept)) return undefined;
  if (outcome.kind === "Failed") return { pod, kind: "NeedsRestart", reason: outcome.cause };
  return outcome.kind === "Silent" ? { pod, kind: "NeedsRestart", reason: "it does not answer" } : undefined;
}

function toVerdict({ pod, outcome }: Kept): MemberVerdict {
  if ("reason" in outcome) return { pod, ...outcome };
  return { pod, kind: outcome.kind === "Accepted" ? "Accepted" : "Checking" };
}

/** Silence alone is no reason for a restart, because a new operator process also asks about edits that are long past. */
function toBehind(kept: Kept): NonNullable<MemberSettings["behind"]> {
  const { pod, outcome } = kept;
  if ("reason" in outcome) return [{ pod, failure: outcome.reason }];
  if (outcome.kind === "Applied") return [];
  if (outcome.kind === "Silent" && isOverdue(kept))
    return kept.hasLacked ? [{ pod, failure: "it has stopped answering" }] : [];
  return [
    { pod, ...(outcome.kind === "Behind" && isOverdue(kept) && { failure: "the kubelet has not updated its files" }) },
  ];
}
