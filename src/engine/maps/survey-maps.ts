/**
 * Counts maps through the members' agents. The engine's own count visits every partition and leaves a record store in
 * each, so a thousand small maps would cost the members seconds and hundreds of megabytes.
 */

import type { Channel } from "../protocol/long-lived-member-connection.ts";
import { type MemberSurvey, surveyMaps } from "../protocol/messages/survey-maps.ts";
import { askAgent } from "./ask-agent.ts";

export interface MapSurvey {
  /** The map's size, which includes expired entries that the engine has not removed yet. */
  readonly count: number;
  /** The partitions that have entries. */
  readonly partitions: ReadonlySet<number>;
  /** Whether anything could tell a merge from a put, such as a listener, an interceptor or an event journal. */
  readonly isObserved: boolean;
}

type Answer = MapSurvey | undefined;

/**
 * Returns a function whose concurrent calls share one request to each member. That request is sent after the call, so
 * the answer reflects all earlier writes.
 */
export function createMapSurvey(
  channels: readonly Channel[],
  partitionCount: number,
): (name: string) => Promise<Answer> {
  const lacking = new Set<Channel>();
  const ask = async (names: readonly string[]): Promise<Answer[]> => {
    if (lacking.size > 0) return [];
    const request = surveyMaps(names);
    const members = await Promise.all(channels.map((channel) => askAgent(channel, lacking, request)));
    for (const [index, channel] of channels.entries()) if (!members[index]) lacking.add(channel);
    if (!members.every((each) => each !== null) || !coversEachPartitionOnce(members, partitionCount)) return [];
    return names.map((_, index) => combine(members, index));
  };
  let inFlight: Promise<unknown> = Promise.resolve();
  let next: { readonly names: string[]; readonly answers: Promise<Answer[]> } | undefined;
  return async (name) => {
    if (!next) {
      const names: string[] = [];
      const answers = inFlight.then(() => {
        next = undefined;
        return ask(names);
      });
      next = { names, answers };
      inFlight = answers.catch(() => {});
    }
    const index = next.names.push(name) - 1;
    return (await next.answers)[index];
  };
}

/** While a partition migrates, two members or none may count it. */
function coversEachPartitionOnce(members: readonly MemberSurvey[], partitionCount: number): boolean {
  const counted = members.flatMap(({ owned }) => owned);
  return counted.length === partitionCount && new Set(counted).size === partitionCount;
}

function combine(members: readonly MemberSurvey[], index: number): Answer {
  const parts = members.flatMap(({ maps }) => maps[index] ?? []);
  // Only the engine's count waits until a MapLoader has loaded the map.
  if (parts.length < members.length || parts.some(({ hasStore }) => hasStore)) return undefined;
  return {
    count: parts.reduce((sum, { count }) => sum + count, 0),
    partitions: new Set(parts.flatMap(({ partitions }) => partitions)),
    isObserved: parts.some(({ isObserved }) => isObserved),
  };
}
