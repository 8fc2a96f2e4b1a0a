import { describe, expect, test, vi } from "vitest";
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

type Check = Awaited<ReturnType<SettingsClient["check"]>>;

/** Returns the verdict after each answer, between which the given time passes, and the number of checks. */
async function verdictsAfter(answers: readonly Check[], { stepMillis = 60_000, observation = edited } = {}) {
  const check = vi.fn<SettingsClient["check"]>();
  let now = 0;
  const source = createMemberSettingsSource({
    engine: { report: async () => known({ hash: "old", outcome: { kind: "Applied" } }), check },
    client: { jsonPatch: vi.fn() },
    log: { info: () => {} },
    elapsed: () => now,
  });
  const state = {};
  const kinds: (string | undefined)[] = [];
  for (const answer of answers) {
    check.mockResolvedValue(answer);
    kinds.push((await source.observe(state, observation, members, new AbortController().signal))?.verdicts?.[0]?.kind);
    now += stepMillis;
  }
  return { kinds, checks: check.mock.calls.length };
}

const invalid: Check = known({ kind: "Invalid", reason: "an index fails" });
const checking: Check = known({ kind: "Checking" });

test("a member that needs a restart is believed at once", async () => {
  expect((await verdictsAfter([known({ kind: "NeedsRestart", reason: "in use" })])).kinds).toEqual(["NeedsRestart"]);
});

describe.each<[string, Check]>([
  ["in the agent", known({ kind: "NeedsRestart", reason: "the agent failed", isFailure: true })],
  ["in the request", unknown("Refused", "RejectedExecutionException")],
])("a check that fails %s", (_, failure) => {
  test.each<[string, Check[], string[]]>([
    ["is repeated", [failure, known({ kind: "Accepted" })], ["Checking", "Accepted"]],
    ["hides no mistake", [failure, invalid], ["Checking", "Invalid"]],
    ["withdraws no refusal", [invalid, ...Array(4).fill(failure)], Array(5).fill("Invalid")],
    [
      "leads to a restart in the end, even if it is slow",
      [failure, checking, checking, checking, failure, checking],
      [...Array(4).fill("Checking"), "NeedsRestart", "NeedsRestart"],
    ],
  ])("%s", async (_, answers, kinds) => {
    expect((await verdictsAfter(answers)).kinds).toEqual(kinds);
  });

  test("is not repeated at each poll", async () => {
    const { checks } = await verdictsAfter(Array(5).fill(failure), { stepMillis: settingsTiming.retryMillis / 4 });
    expect(checks).toBe(2);
  });

  test("withdraws no refusal that an earlier operator process has recorded", async () => {
    const refused = { hash: "new", specHash: edited.specHash, reason: "an index fails" };
    const statefulSet = { ...edited.statefulSet!, settings: { ...edited.statefulSet!.settings!, refused } };
    const { kinds } = await verdictsAfter(Array(5).fill(failure), { observation: { ...edited, statefulSet } });
    expect(kinds).toEqual(Array(5).fill("Checking"));
  });
});
