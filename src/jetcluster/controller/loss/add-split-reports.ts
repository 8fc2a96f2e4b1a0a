/**
 * Adds the agents' reports on splits to the members' facts. Each request opens a connection that the member logs, so a
 * report is reused while the member's view and health stay the same. A merge changes the view, and the outage that
 * causes a suspicion changes the health.
 */

import type { SplitReportReader } from "../../../engine/read-split-report.ts";
import type { SplitReport } from "../../../hazelcast/agent/split-report.ts";
import type { KnownMember, MemberFacts } from "../../core/model/membership/member-facts.ts";
import { selectMemberTarget } from "../observe/select-member-to-query.ts";
import { splitReportTiming } from "../timing.ts";

export interface SplitReportSource {
  observe(state: SplitReportState, request: SplitReportRequest, signal: AbortSignal): Promise<MemberFacts[]>;
}

export interface SplitReportState {
  /** By member UUID, which changes with a restart and with a merge. */
  splitReports?: Map<string, CachedReport>;
}

interface SplitReportRequest {
  readonly members: readonly MemberFacts[];
  readonly clusterName: string;
  /** A leave needs a recent report. The Job of a save would mistake the connection for a client's. */
  readonly occasion: keyof typeof splitReportTiming.maxAgeMillis;
  /** Whether a member's pod or the JetCluster is being deleted, which can begin during a request. */
  readonly hasDeadline: () => boolean;
}

interface CachedReport {
  readonly member: KnownMember;
  readonly report: SplitReport | undefined;
  readonly at: number;
  /** The number of requests in a row that got no answer. */
  readonly failures: number;
}

/** @param now returns monotonic time in milliseconds. */
export function createSplitReportSource(read: SplitReportReader, now: () => number): SplitReportSource {
  return {
    async observe(state, { members, clusterName, occasion, hasDeadline }, signal) {
      const refresh = async (member: KnownMember): Promise<CachedReport> => {
        const last = state.splitReports?.get(member.uuid);
        if (last && isSame(last.member, member) && now() - last.at < maxAge(last, occasion)) return { ...last, member };
        const target = isServing(member) ? selectMemberTarget([member], clusterName) : undefined;
        const answer = target && (await untilDeadline(hasDeadline, signal, (either) => read(target, either)));
        return { member, at: now(), ...applyAnswer(last, answer) };
      };
      const cached = await Promise.all(members.filter((member) => member.known).map(refresh));
      const byUuid = new Map(cached.map((each) => [each.member.uuid, each]));
      state.splitReports = byUuid;
      return members.map((member) =>
        member.known ? withReport(member, byUuid.get(member.uuid), hasDeadline) : member,
      );
    },
  };
}

function applyAnswer(
  last: CachedReport | undefined,
  answer: Awaited<ReturnType<SplitReportReader>> | "Interrupted" | undefined,
): Pick<CachedReport, "report" | "failures"> {
  if (answer === "Interrupted") return { report: last?.report, failures: last?.failures || 1 };
  if (answer?.known) return { report: answer.value, failures: 0 };
  // A refusal is final, for example with `trusted-interfaces`, and holds up nothing.
  const failures = answer?.why === "NoAnswer" ? (last?.failures ?? 0) + 1 : 0;
  const isStillValid = failures > 0 && (failures < splitReportTiming.attempts || last?.report?.isMerging);
  return { report: isStillValid ? last?.report : undefined, failures };
}

async function untilDeadline<T extends object>(
  hasDeadline: () => boolean,
  signal: AbortSignal,
  request: (signal: AbortSignal) => Promise<T>,
): Promise<T | "Interrupted"> {
  const controller = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const pause = () =>
    new Promise<undefined>((resolve) => {
      timer = setTimeout(() => resolve(undefined), splitReportTiming.hurriedMillis);
    });
  const pending = request(AbortSignal.any([signal, controller.signal]));
  do {
    const answer = await Promise.race([pending, pause()]).finally(() => clearTimeout(timer));
    if (answer !== undefined) return answer;
  } while (!hasDeadline());
  controller.abort();
  return "Interrupted";
}

/** A merge can keep a member too busy to answer, so it counts as safe only after further attempts. */
function withReport(member: KnownMember, cached: CachedReport | undefined, hasDeadline: () => boolean): KnownMember {
  if (cached?.report) return { ...member, splitReport: cached.report };
  return cached && isRetrying(cached) && !hasDeadline() ? { ...member, safe: false } : member;
}

const isRetrying = ({ failures }: CachedReport) => failures > 0 && failures < splitReportTiming.attempts;
const isServing = ({ reportsJoined, nodeState }: KnownMember) => reportsJoined !== false && nodeState === "ACTIVE";
const uuids = ({ view }: KnownMember) => view.map(({ uuid }) => uuid).join();

function isSame(before: KnownMember, now: KnownMember): boolean {
  return before.safe === now.safe && isServing(before) === isServing(now) && uuids(before) === uuids(now);
}

function maxAge(cached: CachedReport, occasion: SplitReportRequest["occasion"]): number {
  const isUnsettled = isRetrying(cached) || cached.report?.isMerging || cached.report?.suspects.length;
  return isUnsettled ? splitReportTiming.unsettledMillis : splitReportTiming.maxAgeMillis[occasion];
}
