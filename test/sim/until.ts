import { expect } from "vitest";
import type { World } from "./world.ts";

/** Advances the time until the condition holds, for at most 15 minutes. Fails if an invariant is violated. */
export async function until(world: World, holds: (world: World) => boolean): Promise<void> {
  for (let step = 0; step < 1_800 && !holds(world) && !world.violation; step++) await world.timeline.advance(500);
  if (world.violation) throw new Error(JSON.stringify(world.violation));
  expect(holds(world)).toBe(true);
}
