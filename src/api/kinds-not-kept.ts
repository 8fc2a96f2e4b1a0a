import { structures } from "./structures.ts";

/** What a stop may lose in addition to Hazelcast data structures. */
const others = [
  "job",
  "light job",
  "event journal",
  "map configuration",
  "configuration",
  "indexes",
  "uploaded classes",
  "SQL catalog",
] as const;

/** All kinds that a stop may lose, spelled as in `mayLose` and `status.notKept`. */
const kinds: readonly string[] = [...new Set([...others, ...Object.values(structures).map(({ kind }) => kind)])];

/** Matches `kind/name`, such as `queue/orders` or `job/*`. */
export const lossPattern = `^(${kinds.join("|")})/.+$`;
