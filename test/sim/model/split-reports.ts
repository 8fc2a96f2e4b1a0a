/** Models src/agent/jetagent/splits/SplitWatcher.java, and the suspicions that it reports. */

import { known, unknown } from "../../../src/engine/known-or-unknown.ts";
import type { SplitReportReader } from "../../../src/engine/read-split-report.ts";
import type { Engine } from "./engine.ts";
import { isAlive, isInCluster, type Member } from "./member.ts";

/** A merging member joins, receives its partitions, and is then still copying its former side's entries. */
const mergeMillis = 30_000;

function mergeEnd({ splitSince, joinedAt }: Member): number | undefined {
  return splitSince === undefined || joinedAt === undefined ? undefined : joinedAt + mergeMillis;
}

export function isMerging({ timeline }: Engine, member: Member): boolean {
  return isInCluster(member) && (member.isMergeStuck === true || timeline.now < (mergeEnd(member) ?? 0));
}

/** Cuts the link between two members until they suspect each other. Their agents do not heal that. */
export async function causeSuspicion(engine: Engine, one: Member, other: Member): Promise<void> {
  for (const member of [one, other]) member.believedSafe = false;
  await engine.timeline.advance(75_000);
  one.suspect = other;
  other.suspect = one;
  for (const member of [one, other]) member.believedSafe = true;
}

export function createSimSplitReports(engine: Engine): SplitReportReader {
  return async ({ address: { host } }) => {
    const member = engine.members.find((each) => each.address === host && isAlive(each));
    if (!member || !engine.network.reachedByOperator(host)) return unknown("NoAnswer", "no answer");
    if (member.claimUid !== undefined || !engine.reportsSplits) return known(undefined);
    const { splitSince: since, suspect } = member;
    const until = isMerging(engine, member) ? undefined : mergeEnd(member);
    return known({
      isMerging: isMerging(engine, member),
      suspects: suspect && isInCluster(suspect) ? [suspect.uuid] : [],
      ...(since !== undefined &&
        until !== undefined && { lastSplit: { since: Math.round(since), until: Math.round(until) } }),
    });
  };
}
