import { expect, test, vi } from "vitest";
import { known, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import type { SettingsClient } from "../../../../../src/engine/member-settings.ts";
import { createMemberSettingsSource } from "../../../../../src/jetcluster/controller/observe/ask-members-about-settings.ts";
import { settingsTiming } from "../../../../../src/jetcluster/controller/timing.ts";
import type { Observation } from "../../../../../src/jetcluster/core/model/observation.ts";
import { observe } from "../../core/observation-fixture.ts";

const running = observe({ size: 1 });
const members = running.members.filter((member) => member.known);
const settings = { hash: "new", file: "", isInConfigMap: false, consequences: [] };
const edited: Observation = {
  ...running,
  statefulSet: { ...running.statefulSet!, settings: { key: "old-0", hash: "old", edits: 0 } },
  settings: { ...settings, edit: { templateHash: running.templateHash, addsOrRemovesEntries: false } },
};
const committed: Observation = {
  ...running,
  statefulSet: { ...running.statefulSet!, settings: { key: "old-0", hash: "new", edits: 1, inPlace: true } },
  settings,
};

/** Returns who is behind after the member has answered about each observation, and has then been silent for too long. */
async function behindAfterSilence(answered: readonly Observation[]) {
  const report = vi.fn<SettingsClient["report"]>(async () => known({ hash: "old", outcome: { kind: "Applied" } }));
  let now = 0;
  const source = createMemberSettingsSource({
    engine: { report, check: async () => known({ kind: "Accepted" }) },
    client: { jsonPatch: vi.fn() },
    log: { info: () => {} },
    elapsed: () => now,
  });
  const state = {};
  const ask = (observation: Observation) => source.observe(state, observation, members, new AbortController().signal);
  for (const observation of answered) await ask(observation);
  report.mockResolvedValue(unknown("NoAnswer", "timed out"));
  expect(await ask(committed)).toEqual({ behind: [{ pod: "orders-0" }] });
  now += settingsTiming.timeoutMillis;
  return (await ask(committed))?.behind;
}

test.each([
  ["has only accepted the edit", edited],
  ["has reported the old settings", committed],
])("a member that %s does not count as updated when it falls silent", async (_, answered) => {
  expect(await behindAfterSilence([answered])).toEqual([{ pod: "orders-0", failure: "it has stopped answering" }]);
});

test("silence toward a new operator process restarts nothing", async () => {
  expect(await behindAfterSilence([])).toEqual([]);
});
