import { queryProtocol } from "./protocol-probes.ts";
import { queryRest } from "./rest-probes.ts";
import { queryMemberLeave, queryRestart, queryStates } from "./state-probes.ts";
import type { Behavior, Target } from "./target.ts";

export interface ConformanceOptions {
  /** Whether to also test the last member leaving. That member does not come back. */
  readonly leave: boolean;
}

/** Runs all queries in a fixed order, because each one depends on the state that the previous one left. */
export async function recordBehavior(target: Target, { leave }: ConformanceOptions): Promise<Behavior> {
  return {
    ...(await queryRest(target)),
    ...(await queryProtocol(target)),
    ...(await queryStates(target)),
    ...(target.restart ? await queryRestart(target, target.restart) : {}),
    ...(leave ? await queryMemberLeave(target) : {}),
  };
}

export interface Difference {
  readonly question: string;
  readonly of: readonly [string, string];
}

/** Returns the queries that both clusters received and responded to differently. */
export function differences(one: Behavior, other: Behavior): Difference[] {
  return Object.entries(one).flatMap(([question, response]) => {
    const otherResponse = other[question];
    return otherResponse === undefined || otherResponse === response
      ? []
      : [{ question, of: [response, otherResponse] as const }];
  });
}
