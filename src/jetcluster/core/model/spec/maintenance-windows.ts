import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { parseSchedule } from "../../../../lib/cron.ts";
import type { Millis } from "../../../../lib/millis.ts";
import { findTimeZone, localTimeToInstant } from "../../../../lib/time-zone.ts";
import type { Observation } from "../observation.ts";

type Window = NonNullable<JetClusterSpec["maintenanceWindows"]>[number];

/** The next maintenance window. `opensAt` is undefined if no window will ever open. */
export type NextWindow =
  | { readonly name: string; readonly opensAt: Millis; readonly timeZone: string }
  | { readonly opensAt: undefined };

/**
 * Returns the window that voluntary restarts must wait for. Returns undefined if they may begin now, because a window
 * is open or none is configured.
 */
export function nextWindow({ cluster, now }: Pick<Observation, "cluster" | "now">): NextWindow | undefined {
  const windows = cluster.spec.maintenanceWindows ?? [];
  const openings = windows
    .flatMap(({ name, timeZone, ...window }) => {
      const opensAt = nextOpening({ timeZone, ...window }, now);
      return opensAt === undefined ? [] : [{ name, timeZone, opensAt }];
    })
    .sort((a, b) => a.opensAt - b.opensAt);
  const [first] = openings;
  if (windows.length === 0 || (first && first.opensAt <= now)) return undefined;
  return first ?? { opensAt: undefined };
}

const minute: Millis = 60_000;
const day: Millis = 24 * 60 * minute;
/** A margin that is longer than any backward clock change. */
const clockChangeMargin: Millis = 3 * 60 * minute;
/** How many days to search. Two occurrences of February 29 can be eight years apart. */
const maxSearchDays = 8 * 366;

/** Returns the start of the window's first occurrence that has not ended yet. */
function nextOpening({ schedule, durationSeconds, timeZone }: Omit<Window, "name">, now: Millis): Millis | undefined {
  const zone = findTimeZone(timeZone);
  if (!zone) return undefined;
  const { minutes, isDue } = parseSchedule(schedule);
  const ended = now - durationSeconds * 1_000;
  const earliest = ended + zone(ended) - clockChangeMargin;
  for (let date = earliest - (earliest % day), days = 0; days < maxSearchDays; date += day, days += 1) {
    if (!isDue(new Date(date))) continue;
    const candidates = minutes.map((each) => date + each * minute).filter((local) => local > earliest);
    for (const local of candidates) {
      const opensAt = localTimeToInstant(local, zone);
      if (opensAt > ended) return opensAt;
    }
  }
  return undefined;
}
