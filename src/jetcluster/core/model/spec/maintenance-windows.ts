import { nextRun } from "../../../../lib/cron.ts";
import type { Millis } from "../../../../lib/millis.ts";
import type { Observation } from "../observation.ts";

/** The next maintenance window. `opensAt` is undefined if no window will ever open. */
export type NextWindow =
  { readonly name: string; readonly opensAt: Millis; readonly timeZone: string } | { readonly opensAt: undefined };

/**
 * Returns the window that voluntary restarts must wait for. Returns undefined if they may begin now, because a window
 * is open or none is configured.
 */
export function nextWindow({ cluster, now }: Pick<Observation, "cluster" | "now">): NextWindow | undefined {
  const windows = cluster.spec.maintenanceWindows ?? [];
  const openings = windows
    .flatMap(({ name, timeZone, schedule, durationSeconds }) => {
      const opensAt = nextRun(schedule, timeZone, now - durationSeconds * 1_000);
      return opensAt === undefined ? [] : [{ name, timeZone, opensAt }];
    })
    .sort((a, b) => a.opensAt - b.opensAt);
  const [first] = openings;
  if (windows.length === 0 || (first && first.opensAt <= now)) return undefined;
  return first ?? { opensAt: undefined };
}
