import { describe, expect, test } from "vitest";
import { nextWindow } from "../../../../../../src/jetcluster/core/model/spec/maintenance-windows.ts";
import { formatLocalTime } from "../../../../../../src/lib/time-zone.ts";
import { observe } from "../../observation-fixture.ts";

type Windows = NonNullable<ReturnType<typeof observe>["cluster"]["spec"]["maintenanceWindows"]>;

const berlin = "Europe/Berlin";

/** Returns "open", "never", or the name and opening time of the next window. */
function windowAt(time: string, ...windows: Partial<Windows[number]>[]): string | undefined {
  const maintenanceWindows = windows.map((window, index) => ({
    name: `w${index}`,
    schedule: "0 2 * * *",
    durationSeconds: 7_200,
    timeZone: "UTC",
    ...window,
  }));
  const next = nextWindow({ ...observe({ spec: { maintenanceWindows } }), now: Date.parse(time) });
  if (!next) return "open";
  return next.opensAt === undefined ? "never" : `${next.name} ${new Date(next.opensAt).toISOString().slice(0, 16)}`;
}

describe("the next maintenance window", () => {
  test.each<[string, string, string, Partial<Windows[number]>]>([
    ["is open from its first moment", "2026-01-03T02:00:00Z", "open", {}],
    ["is open to its last moment", "2026-01-03T03:59:59.999Z", "open", {}],
    ["is closed just before", "2026-01-03T01:59:59.999Z", "w0 2026-01-03T02:00", {}],
    ["is the next day's once it has ended", "2026-01-03T04:00:00Z", "w0 2026-01-04T02:00", {}],
    ["goes over midnight", "2026-01-04T00:30:00Z", "open", { schedule: "0 23 * * SAT" }],
    ["goes over days", "2026-01-09T01:59:00Z", "open", { schedule: "0 2 * * 6", durationSeconds: 604_800 }],
    ["is in the given time zone, in winter", "2026-01-03T03:30:00Z", "w0 2026-01-04T01:00", { timeZone: berlin }],
    ["is in the given time zone, in summer", "2026-07-03T03:30:00Z", "w0 2026-07-04T00:00", { timeZone: berlin }],
    [
      "is on the local day",
      "2026-01-03T12:00:00Z",
      "w0 2026-01-03T13:30",
      { schedule: "0 19 * * SAT", timeZone: "Asia/Kolkata" },
    ],
    [
      "comes later where clocks skip its time",
      "2026-03-29T00:00:00Z",
      "w0 2026-03-29T01:30",
      { schedule: "30 2 * * *", timeZone: berlin },
    ],
    ["is open then", "2026-03-29T01:30:00Z", "open", { schedule: "30 2 * * *", timeZone: berlin }],
    [
      "comes the first time that clocks show it",
      "2026-10-25T00:00:00Z",
      "w0 2026-10-25T00:30",
      { schedule: "30 2 * * *", timeZone: berlin },
    ],
    [
      "does not come the second time",
      "2026-10-25T01:30:00Z",
      "w0 2026-10-26T01:30",
      { schedule: "30 2 * * *", durationSeconds: 60, timeZone: berlin },
    ],
    ["lasts as long on such a day", "2026-10-25T02:29:00Z", "open", { schedule: "30 2 * * *", timeZone: berlin }],
    ["is years away", "2097-01-01T00:00:00Z", "w0 2104-02-29T02:00", { schedule: "0 2 29 2 *" }],
    ["never comes", "2026-01-01T00:00:00Z", "never", { schedule: "0 2 31 2 *" }],
    ["never comes in a time zone that is not known", "2026-01-01T00:00:00Z", "never", { timeZone: "Mars/Olympus" }],
    [
      "is on either day where both are given",
      "2026-01-01T04:00:00Z",
      "w0 2026-01-03T02:00",
      { schedule: "0 2 15 * SAT" },
    ],
    [
      "has a range over the end of the week",
      "2026-01-01T04:00:00Z",
      "w0 2026-01-02T02:00",
      { schedule: "0 2 * * FRI-MON" },
    ],
    ["has Sunday as 7", "2026-01-01T04:00:00Z", "w0 2026-01-04T02:00", { schedule: "0 2 * * 7" }],
    ["has steps", "2026-01-01T00:21:00Z", "w0 2026-01-01T00:25", { schedule: "5/20 * * * *", durationSeconds: 60 }],
  ])("%s: %s", (_, time, expected, window) => {
    expect(windowAt(time, window)).toBe(expected);
  });

  test("is the earliest of several", () => {
    const windows = [{ schedule: "0 5 * * *" }, { schedule: "0 2 * * *" }, { schedule: "0 2 31 2 *" }];
    expect(windowAt("2026-01-01T00:00:00Z", ...windows)).toBe("w1 2026-01-01T02:00");
    expect(windowAt("2026-01-01T05:30:00Z", ...windows)).toBe("open");
  });

  test("counts as open if no window is configured", () => {
    expect(windowAt("2026-01-01T00:00:00Z")).toBe("open");
    expect(nextWindow(observe({ size: 3 }))).toBeUndefined();
  });
});

test("formats a time in the window's time zone", () => {
  expect(formatLocalTime(Date.parse("2026-03-29T01:30:00Z"), berlin)).toBe("2026-03-29 03:30");
});
