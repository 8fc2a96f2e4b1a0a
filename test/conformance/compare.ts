import { askProtocol } from "./protocol-questions.ts";
import { askRest } from "./rest-questions.ts";
import { askLeaving, askRestart, askStates } from "./state-questions.ts";
import type { Behaviour, Target } from "./target.ts";

export interface Choice {
  /** Whether to also test the last member leaving. That member does not come back. */
  readonly leave: boolean;
}

/** Runs all queries in a fixed order, because each one depends on the state that the previous one left. */
export async function behaviourOf(target: Target, { leave }: Choice): Promise<Behaviour> {
  return {
    ...(await askRest(target)),
    ...(await askProtocol(target)),
    ...(await askStates(target)),
    ...(target.restart ? await askRestart(target, target.restart) : {}),
    ...(leave ? await askLeaving(target) : {}),
  };
}

export interface Difference {
  readonly question: string;
  readonly of: readonly [string, string];
}

/** Returns the queries that both clusters received and responded to differently. */
export function differences(one: Behaviour, other: Behaviour): Difference[] {
  return Object.entries(one).flatMap(([question, said]) => {
    const also = other[question];
    return also === undefined || also === said ? [] : [{ question, of: [said, also] as const }];
  });
}
