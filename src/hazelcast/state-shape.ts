/** What is certain about the state of a pipeline's stages. The launcher's `StateShape` class determines it. */

import * as z from "zod";

const stageShapeSchema = z.object({
  window: z.string().optional(),
  key: z.string().optional(),
  state: z.string().optional(),
  /** The built-in aggregates in the order of their parts of the state, with `other` for any other part. */
  aggregates: z.array(z.string()).optional(),
  topics: z.array(z.string()).optional(),
});

/** By stage name. A stateful stage is listed even if nothing is known about it. */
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
    if (old.aggregates && next.aggregates && aggregatesDiffer(old.aggregates, next.aggregates)) {
      changes.push(
        `the aggregate of ${subject} changes from ${old.aggregates.join(" + ")} to ${next.aggregates.join(" + ")}`,
      );
    }
    const losesTopic = old.topics?.some((topic) => next.topics?.includes(topic) === false);
    return losesTopic ? [...changes, `the topics of ${subject} change from ${old.topics} to ${next.topics}`] : changes;
  });
}

function aggregatesDiffer(old: readonly string[], next: readonly string[]): boolean {
  return (
    old.length !== next.length || old.some((name, part) => name !== next[part] && ![name, next[part]].includes("other"))
  );
}

/** Returns the stages that had the same name until the engine numbered them: `sliding-window`, `sliding-window-2`. */
export function numberedStages(shape: StateShape): string[] {
  return Object.keys(shape).flatMap((first) => {
    const names = [first];
    while (Object.hasOwn(shape, `${first}-${names.length + 1}`)) names.push(`${first}-${names.length + 1}`);
    return names.length > 1 ? names : [];
  });
}

/** A session is saved with its own start and end, so its state is still valid with another gap. */
export function withoutSessionGaps(shape: StateShape): StateShape {
  return Object.fromEntries(
    Object.entries(shape).map(([name, stage]) => [
      name,
      { ...stage, window: stage.window?.replace(/ with a gap .*/, "") },
    ]),
  );
}
