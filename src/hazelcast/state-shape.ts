/** What is certain about the state of a pipeline's stages. The launcher's `StateShape` class determines it. */

import * as z from "zod";

const stageShapeSchema = z.object({
  window: z.string().optional(),
  key: z.string().optional(),
  state: z.string().optional(),
  topics: z.array(z.string()).optional(),
});

/** By stage name. */
export const stateShapeSchema = z.record(z.string(), stageShapeSchema);

export type StateShape = z.output<typeof stateShapeSchema>;

const aspects = [
  ["window", "window"],
  ["key", "key type"],
  ["state", "state class"],
] as const;

/** Describes the changes that the saved state does not survive. An aspect counts only if both sides know it. */
export function incompatibleChanges(before: StateShape, after: StateShape): string[] {
  return Object.entries(before).flatMap(([stage, old]) => {
    const next = (Object.hasOwn(after, stage) && after[stage]) || {};
    const subject = JSON.stringify(stage);
    const changes = aspects
      .filter(([aspect]) => old[aspect] && next[aspect] && old[aspect] !== next[aspect])
      .map(([aspect, noun]) => `the ${noun} of ${subject} changes from ${old[aspect]} to ${next[aspect]}`);
    const losesTopic = old.topics?.some((topic) => next.topics?.includes(topic) === false);
    return losesTopic ? [...changes, `the topics of ${subject} change from ${old.topics} to ${next.topics}`] : changes;
  });
}
