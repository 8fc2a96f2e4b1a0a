import { expect, test } from "vitest";
import type { ClusterMessage, OverviewMessage } from "../../../../../src/dashboard/api-types.ts";
import { keepLatest, updateOverview } from "../../../../../src/dashboard/browser/model/page-state.ts";
import { clusterRow } from "../../../../integration/dashboard/cluster-fixtures.ts";

test("a loading state does not replace content, but a failure does", () => {
  const loading: ClusterMessage = { type: "events", part: { state: "loading" } };
  const ready: ClusterMessage = { type: "events", part: { state: "ready", data: [] } };
  const failed: ClusterMessage = { type: "events", part: { state: "unavailable", message: "", remedy: "" } };
  const after = (...messages: ClusterMessage[]) => messages.reduce(keepLatest<ClusterMessage>, {}).events;
  expect(after(loading)).toBe(loading);
  expect(after(loading, ready, loading)).toBe(ready);
  expect(after(ready, failed)).toBe(failed);
});

test("a delta changes, adds and removes rows, and a snapshot replaces them all", () => {
  const a = clusterRow("a");
  const b = clusterRow("b");
  const c = clusterRow("c");
  const changed = { ...a, status: "Growing" };
  const after = (...messages: OverviewMessage[]) => [...messages.reduce(updateOverview, {}).rows!.values()];
  const snapshot: OverviewMessage = { type: "snapshot", rows: [a, b] };
  expect(after(snapshot, { type: "delta", changed: [changed, c], removed: [b.path] })).toEqual([changed, c]);
  expect(after(snapshot, { type: "snapshot", rows: [c] })).toEqual([c]);
});
