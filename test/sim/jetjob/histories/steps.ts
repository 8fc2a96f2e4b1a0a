/** The steps of which a user's history consists, and the generator that combines them. */

import { startFromPatch } from "../../../../src/api/jetjob/start-from.ts";
import type { Random } from "../../model/random.ts";
import { type Behavior, programSpec } from "../programs.ts";
import { failJob } from "../user-actions.ts";
import { followStatus } from "./follow-status.ts";
import { jobName, type ObjectKind, type User } from "./user.ts";

export interface Step {
  readonly message: string;
  readonly act: (user: User) => void;
  /** The seconds until the next step. Without them, the user waits until nothing is in progress. */
  readonly seconds?: number;
}

export const applyProgram = (program: string): Step => ({
  message: `applies the manifests with ${program}`,
  act(user) {
    user.editManifest("JetJob", programSpec(program, user.language));
    user.apply();
  },
});

/** Applying both manifests would also start a cluster that was stopped with a command. */
export const applyOnlyProgram = (program: string): Step => ({
  message: `applies only the JetJob with ${program}`,
  act(user) {
    user.editManifest("JetJob", programSpec(program, user.language));
    user.patchObject("JetJob", user.manifests.JetJob);
  },
});

export const applyAgain: Step = { message: "applies the same manifests", act: (user) => user.apply() };

export const deleteObject = (kind: ObjectKind): Step => ({
  message: `deletes the ${kind}`,
  act: (user) => user.delete(kind),
});

export const rollBack = (state: "current" | "previous", manifest: "updates" | "forgets" = "updates"): Step => ({
  message: `runs rollback --state=${state}, and ${manifest} the manifest`,
  act(user) {
    const patch = user.askForRollback(state);
    if (typeof patch === "string") return user.world.base.note(`  ${patch}`);
    user.world.base.counters.add("person: rolls back");
    if (manifest === "updates") user.editManifest("JetJob", patch);
    user.patchObject("JetJob", patch);
  },
});

const seekTo = (token: string) => ({ kafka: { seek: { time: "2026-01-01T00:00:00Z", token } } });

const seek = (token: string): Step => ({
  message: `seeks with the token ${token}`,
  act: (user) => user.patchObject("JetJob", seekTo(token)),
});

const addSeekToManifest = (token: string): Step => ({
  message: `adds a seek with the token ${token} to the manifest`,
  seconds: 0,
  act: (user) => user.editManifest("JetJob", seekTo(token)),
});

const replay = (token: string): Step => ({
  message: `applies the manifests with a start from a time and the token ${token}`,
  act(user) {
    user.editManifest("JetJob", { startFrom: startFromPatch({ time: "2020-01-01T00:00:00Z", token }) });
    user.apply();
  },
});

const breakJob: Step = { message: "lets the job fail", act: ({ world }) => failJob(jobName).act(world) };
const answer: Step = { message: "follows the status", act: (user) => void followStatus(user) };
const waitForBackup: Step = {
  message: "waits for a default backup",
  seconds: 90,
  act({ world: { base } }) {
    const { followsDefaultSchedule } = base.cronJobController;
    base.cronJobController.followsDefaultSchedule = true;
    base.timeline.after(60_000, () => Object.assign(base.cronJobController, { followsDefaultSchedule }));
  },
};

export const suspendCluster = (suspend: boolean): Step => ({
  message: `${suspend ? "stops" : "starts"} the cluster`,
  act: (user) => user.runPatch("JetCluster", { suspend }),
});

const stopAndStart = [suspendCluster(true), suspendCluster(false)];

/** Each episode is a few steps that belong together. Any step may be followed by the next before it has taken effect. */
export function randomSteps(random: Random): Step[] {
  let version = 1;
  const program = (behaviors: readonly Behavior[], apply = applyProgram) =>
    apply(`${random.pick(behaviors)}_${++version}_${random.pick(["Main", "Main", "Other"])}`);
  const good = () => program(["healthy", "healthy", "healthy", "flaky"]);
  const bad = () => program(["incompatible", "incompatible", "unloadable", "throwing", "renamed", "risky"]);
  const onceOrTwice = (steps: () => Step[]) => [...steps(), ...(random.chance(0.5) ? steps() : [])];
  const returning = () => random.pick([good, bad, () => applyAgain, () => applyAgain])();
  const episodes: readonly (() => Step[])[] = [
    () => [good()],
    () => [good(), ...onceOrTwice(() => [bad()])],
    () => onceOrTwice(() => [random.chance(0.5) ? bad() : breakJob]),
    () => [rollBack(random.pick(["current", "previous"]), random.pick(["updates", "forgets"]))],
    () => (random.chance(0.5) ? [seek(`${++version}`)] : [addSeekToManifest(`${++version}`), returning()]),
    () => [deleteObject("JetJob"), returning()],
    () => [...randomDeletions(random), returning()],
    () => [...randomDeletions(random), returning()],
    () => [random.pick([applyAgain, answer, answer, applyProgram("healthy_1")])],
    () => [
      suspendCluster(true),
      program(["healthy", "healthy", "incompatible", "renamed"], random.pick([applyProgram, applyOnlyProgram])),
      suspendCluster(false),
    ],
    () => [waitForBackup, ...Array.from({ length: random.between(0, 3) }, () => stopAndStart).flat()],
  ];
  const steps = Array.from({ length: random.between(2, 5) }, () => random.pick(episodes)())
    .flat()
    .map((step) => (step.seconds === undefined && random.chance(0.3) ? { ...step, seconds: hurry(random) } : step));
  // A replay can come at any point, also within an episode.
  return random.chance(0.25) ? steps.toSpliced(random.between(0, steps.length), 0, replay(`${++version}`)) : steps;
}

const hurry = (random: Random) => random.pick([0, random.between(0, 10), random.between(0, 40)]);

function randomDeletions(random: Random): Step[] {
  const kinds: readonly ObjectKind[] = ["JetJob", "JetCluster", "PVC"];
  const share = random.pick([0.5, 1]);
  return kinds
    .map((kind) => ({ kind, rank: random.between(0, 1_000) }))
    .filter(() => random.chance(share))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ kind }) => deleteObject(kind));
}
