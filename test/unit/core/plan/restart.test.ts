import { expect, test } from "vitest";
import { finalizer } from "../../../../src/api/jetcluster/names.ts";
import { enterHalting, finishStop } from "../../../../src/jetcluster/core/ledger/stop-transitions.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { naming } from "../../../naming.ts";
import { archiveMode, claim, saved } from "../archive-cases.ts";
import { beginRoll } from "../first-release.ts";
import { type Case, formed, observe } from "../observation-fixture.ts";
import { told } from "./told.ts";

const at = "2026-01-01T11:00:00.000Z";

/** Something is asked for that all members must share; beside it another version of the engine, where that is named. */
const restarting = { size: 3, specHash: "other", restartHash: "other" };
const onVolumes: Case = {
  ...restarting,
  spec: {
    licenseKeySecretRef: { name: "licence", key: "key" },
    losslessRestart: { mode: "HotRestart", hotRestart: { storage: { size: "1Gi" } } },
  },
  metadata: { finalizers: [finalizer] },
  claims: [{}, {}, {}],
};
const jobs = [{ id: "p", name: "payments" }];

test.each<[string, Case, string]>([
  ["with another patch version", { ...onVolumes, version: "5.7.1", jobs }, "WriteLedger Stop/Quiescing Q3"],
  ["not with another minor version", { ...onVolumes, version: "5.6.0", jobs }, "blocked MinorVersionChanged"],
  ["not while nothing is known of its jobs", { ...onVolumes, version: "5.6.0", jobs: "no answer" }, "wait JobsUnknown"],
  ["once no job is left", { ...onVolumes, version: "5.6.0" }, "WriteLedger Stop/Quiescing Q3"],
])("a cluster that keeps its state on volumes restarts: %s", (_, about, expected) => {
  expect(told(plan(observe(about)))).toBe(expected);
});

const changed: Case = { ...onVolumes, restartHash: "restart" };
const compression = { key: "hazelcast.serialization.enable-compression", keepsState: false, replaces: false };
const serializers = { key: "hazelcast.serialization.serializers", keepsState: true, replaces: false };
const unread = { jobs: "Not in GZIP format", otherSerialization: true };
const consensus = { config: { hazelcast: { "cp-subsystem": { "cp-member-count": 3 } } } };

test.each<[string, Case, string]>([
  ["one by one where they share nothing of it", changed, "WriteTemplate Roll/Replacing Q3"],
  [
    "together for a key that all must share",
    { ...changed, sharedChanges: [serializers] },
    "WriteLedger Stop/Quiescing Q3",
  ],
  [
    "not at all where the new ones could not read what is saved",
    { ...changed, sharedChanges: [serializers, compression] },
    "blocked ConfigurationLosesState",
  ],
  [
    "one by one where that lets them read again what they hold",
    { ...changed, ...unread, sharedChanges: [{ ...compression, replaces: true }] },
    "WriteTemplate Roll/Replacing Q3",
  ],
  [
    "not at all where it is the change that they could not read with",
    { ...changed, ...unread, sharedChanges: [compression] },
    "blocked ConfigurationLosesState",
  ],
  [
    "together for whatever changes, where they hold CP data",
    { ...changed, spec: { ...onVolumes.spec, ...consensus } },
    "WriteLedger Stop/Quiescing Q3",
  ],
])("members restart %s", (_, about, expected) => {
  expect(told(plan(observe(about)))).toBe(expected);
});

test("what makes jobs readable again is said to whoever asks for another change", () => {
  const remedy = naming("config.hazelcast.serialization");
  expect(plan(observe({ ...changed, ...unread }))).toMatchObject({ for: { check: "JobsUnknown", remedy } });
});

test("a roll that lets members read again asks nothing of jobs until it is through", () => {
  const ledger = beginRoll(formed(3), { size: 3, version: "5.7.0", jobs: [], acceptedLoss: true }, at);
  const old = { templateHash: "before" };
  const next = (outdated: NonNullable<Case["pod"]>) =>
    told(plan(observe({ size: 3, ledger, ...unread, pod: outdated })));
  expect(next({ 0: old, 1: old, 2: old })).toBe("DeletePod orders-2");
  expect(next({ 0: old })).toBe("DeletePod orders-0");
  expect(next({})).toBe("WriteLedger rest 3 Q3");
});

test("jobs that another minor version would lose are named, with the ways out", () => {
  const remedy = naming(/spec\.version\b.* 5\.7\.0\b/, "payments (p)");
  expect(plan(observe({ ...onVolumes, version: "5.6.0", jobs }))).toMatchObject({ by: [{ remedy }] });
});

const stoppedWith = (stopped: { id: string; name: string }[]): Case => ({
  ...{ ...onVolumes, size: 0 },
  ledger: finishStop(
    enterHalting(
      formed(3),
      { size: 3, lossless: true, because: "Suspend", jobs: { waiting: [], vanished: [], stopped } },
      at,
    ),
    at,
  ),
  spec: { ...onVolumes.spec, replicas: 3 },
});

test.each<[string, Case, string]>([
  ["with another patch version", { ...stoppedWith(jobs), version: "5.7.1" }, "WriteTemplate stopped Q3"],
  ["not with another minor version", { ...stoppedWith(jobs), version: "5.6.0" }, "blocked MinorVersionChanged"],
  ["where there was no job", { ...stoppedWith([]), version: "5.6.0" }, "WriteTemplate stopped Q3"],
])("a cluster that was stopped with its state on volumes starts: %s", (_, about, expected) => {
  expect(told(plan(observe(about)))).toBe(expected);
});

test.each<[string, Case, boolean]>([
  ["a restart", restarting, true],
  ["a stop", { size: 3, spec: { suspend: true } }, true],
  ["a restart with another minor version", { ...restarting, version: "5.6.0" }, true],
  ["one with 4.5, which no archive of 5.x helps through", { ...restarting, version: "4.5.4" }, false],
])("without losslessness the way that costs nothing is named, where there is one: %s", (_, about, named) => {
  const step = plan(observe(about));
  expect(told(step)).toBe("blocked NotLossless");
  const [{ remedy } = { remedy: "" }] = step.kind === "blocked" ? step.by : [];
  expect(remedy.includes("spec.losslessRestart.mode")).toBe(named);
  expect(remedy).toMatch(/kubectl annotate \S.*lose-data$/);
});

test("another minor version is refused for all that no stop could keep, also where no job is left", () => {
  const about: Case = { ...restarting, spec: { losslessRestart: { mode: "Disabled" } } };
  expect(told(plan(observe({ ...about, version: "5.6.0", jobs: [] })))).toBe("blocked NotLossless");
});

const savedPlainly = {};
const savedCompressed = { "serialization.enable-compression": "true" };
const savedBy = (serializer: string) => ({ "serialization.global-serializer.class-name": serializer });

/** Stopped, with an archive that was saved with some keys; the members made for it since have others, and so may the spec. */
const inArchive = (savedWith: Record<string, string> | undefined, wanted: Record<string, string>): Case => {
  const archive = savedWith ? { ...saved, savedWith } : saved;
  return {
    ...{ size: 0, spec: { ...archiveMode, replicas: 3 }, metadata: { finalizers: [finalizer] } },
    ...{ archive: { claim, work: undefined }, savedWith: { running: savedCompressed, wanted } },
    ledger: finishStop(enterHalting(formed(3), { size: 3, lossless: true, because: "Suspend", archive }, at), at),
  };
};
const edited = { specHash: "other", sharedChanges: [{ ...compression, replaces: true }] };

test.each<[string, Case, string]>([
  [
    "not with other keys than it was saved with",
    inArchive(savedPlainly, savedCompressed),
    "blocked ConfigurationLosesState",
  ],
  ["not without them", inArchive(savedCompressed, {}), "blocked ConfigurationLosesState"],
  ["not with another serializer", inArchive(savedBy("a.B"), savedBy("a.C")), "blocked ConfigurationLosesState"],
  ["with a first serializer", inArchive(savedPlainly, savedBy("a.B")), "Scale 0→3 Start/Joining Q3"],
  ["with the same keys", inArchive(savedCompressed, savedCompressed), "Scale 0→3 Start/Joining Q3"],
  ["by the edit that sets them back", { ...inArchive(savedPlainly, {}), ...edited }, "WriteTemplate stopped Q3"],
  [
    "not by an edit that costs what is not known to be saved otherwise",
    { ...inArchive(undefined, {}), ...edited },
    "blocked ConfigurationLosesState",
  ],
])("an archive is restored: %s", (_, about, expected) => {
  expect(told(plan(observe(about)))).toBe(expected);
});

test("what the archive was saved with is said to whoever has made the JetCluster again without it", () => {
  const remedy = naming(/config\.hazelcast\.serialization\.enable-compression\b.* true\b/);
  expect(plan(observe(inArchive(savedCompressed, {})))).toMatchObject({ by: [{ remedy }] });
});
