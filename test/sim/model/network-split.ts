import type { Engine } from "./engine.ts";
import type { Member } from "./member.ts";

/** The time until missing heartbeats are detected, in milliseconds. Each side detects them independently. */
const detectionMillis = { low: 5_000, high: 14_000 };

/** Splits the network. If it is still split after the heartbeat timeout, each side continues as a separate cluster. */
export function splitNetwork(engine: Engine, sides: readonly (readonly string[])[]): void {
  engine.network.split(sides);
  engine.timeline.after(engine.random.between(detectionMillis.low, detectionMillis.high), () => {
    if (!engine.network.divided) return;
    for (const subcluster of [...engine.subclusters]) {
      const groups = new Map<string, Member[]>();
      for (const member of subcluster.members) {
        const key = sides.findIndex((side) => side.includes(member.address)).toString();
        groups.set(key, [...(groups.get(key) ?? []), member]);
      }
      if (groups.size > 1) engine.divide(subcluster, [...groups.values()]);
    }
  });
}

export function healNetwork(engine: Engine): void {
  engine.network.heal();
  engine.watchForOthers();
}
