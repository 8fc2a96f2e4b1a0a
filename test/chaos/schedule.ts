/** Derives the user actions and faults of a chaos run from its seed. This file is pure. */

import { createRandom, type Random } from "../sim/model/random.ts";

export const actionKinds = ["scale", "roll", "upgradeJob", "backUp", "stopAndStart", "drain"] as const;
/** Each of these takes one member away, which the cluster's partition backup must cover. */
export const memberFaultKinds = ["killMember", "freezeMember", "splitNetwork"] as const;
const otherFaultKinds = ["killOperator", "stopApiServer", "stopBucket"] as const;
export const faultKinds = [...memberFaultKinds, ...otherFaultKinds] as const;
/** Each of these takes more members away than the partition backups cover. */
export const finalKinds = ["exceedBackups", "killInSequence"] as const;
const stepKinds = [
  ...actionKinds,
  ...faultKinds,
  ...finalKinds,
  "scaleDownTooFar",
  "freezeSink",
  "deletePods",
  "resetConnections",
] as const;

/** The faults that can last for a whole run, with the steps that must wait for their end or would end them. */
const excludedByLastingFault = {
  absentPod: ["scale", "roll", "drain", "scaleDownTooFar"],
  lostBucket: ["stopBucket"],
};

export type LastingKind = keyof typeof excludedByLastingFault;
export type ActionKind = (typeof actionKinds)[number];
export type FaultKind = (typeof faultKinds)[number] | "exceedBackups" | "freezeSink" | "resetConnections";

export interface Step {
  readonly kind: (typeof stepKinds)[number];
  /** The delay from the start of the episode. */
  readonly afterSeconds: number;
  /** How long a freeze, a split or an outage lasts. It is 0 for the other kinds. */
  readonly seconds: number;
  /** Selects the member, node or job, modulo the number of candidates. */
  readonly choice: number;
}

/** Steps that run concurrently. The cluster must recover from them before the next episode begins. */
export type Episode = readonly Step[];

export interface Schedule {
  readonly seed: number;
  readonly minutes: number;
  readonly jobCount: number;
  /** Whether the run has the data and the SQL job of weight.ts. */
  readonly weighted?: true;
  /** There are more than fit into the time, because the duration of an episode depends on the machine. */
  readonly episodes: readonly Episode[];
  /** This many episodes run even if the time is over. */
  readonly requiredEpisodes: number;
  /** Runs last, because the cluster may need the user's decision afterwards. */
  readonly finalEpisode?: Episode;
  readonly lasting?: LastingKind;
}

/** A run of at least this length is weighted, and has every action, every single fault and a second job. */
const longRunMinutes = 15;
const maxEpisodesPerMinute = 4;

/** Members expel an unresponsive member after 20 s, so a freeze may end before that, and a split does not. Resets always do. */
const durationSeconds: Partial<Record<Step["kind"], readonly [low: number, high: number]>> = {
  freezeMember: [5, 45],
  splitNetwork: [30, 60],
  resetConnections: [3, 10],
  stopApiServer: [5, 25],
  stopBucket: [20, 45],
  // Long enough for a job to count as blocked, and shorter than the two minutes for which the input is retried.
  freezeSink: [95, 105],
};

/** The episodes depend only on the seed, so a shorter run repeats the beginning of a longer one. */
export function createSchedule({ seed, minutes }: Pick<Schedule, "seed" | "minutes">): Schedule {
  const random = createRandom(seed);
  const episodes: Episode[] = [];
  while (episodes.length < minutes * maxEpisodesPerMinute) episodes.push(...createRound(random));
  if (minutes < longRunMinutes) return { seed, minutes, jobCount: 1, episodes, requiredEpisodes: 1 };
  const extra = createRandom(seed);
  const finalEpisode = [createStep(extra.pick(finalKinds), extra)];
  episodes.splice(
    actionKinds.length,
    0,
    [createStep("scaleDownTooFar", extra)],
    [createStep("freezeSink", extra), createStep("upgradeJob", extra)],
    // It gets no fault, because the members wait only briefly for an operator that cannot act.
    [createStep("deletePods", extra)],
    [createStep("resetConnections", extra), createStep("upgradeJob", extra)],
  );
  return {
    seed,
    minutes,
    jobCount: 2,
    weighted: true,
    episodes,
    requiredEpisodes: actionKinds.length + 4,
    finalEpisode,
  };
}

/** Returns a weighted run of exactly these episodes, such as `roll+killMember,stopAndStart`. */
export function parseSchedule(text: string, seed: number): Schedule {
  const random = createRandom(seed);
  const parseStep = (name: string) => {
    const kind = stepKinds.find((each) => each === name);
    if (!kind) throw new RangeError(`--episodes "${name}": expected one of ${stepKinds.join(", ")}`);
    return createStep(kind, random);
  };
  const episodes = text.split(",").map((episode) => episode.split("+").map(parseStep));
  return { seed, minutes: 0, jobCount: 1, weighted: true, episodes, requiredEpisodes: episodes.length };
}

/** Adds a fault that begins before the first episode and never ends. */
export function withLastingFault(schedule: Schedule, name: string): Schedule {
  const kinds = Object.keys(excludedByLastingFault) as LastingKind[];
  const lasting = kinds.find((kind) => kind === name);
  if (!lasting) throw new RangeError(`--lasting "${name}": expected one of ${kinds.join(", ")}`);
  const episodes = schedule.episodes.map((steps) =>
    steps.filter(({ kind }) => !excludedByLastingFault[lasting].includes(kind)),
  );
  return { ...schedule, lasting, episodes };
}

/** Returns one episode for each kind of action, and pairs each with a different kind of fault. */
function createRound(random: Random): Episode[] {
  const faults = shuffled(faultKinds, random);
  return shuffled(actionKinds, random).map((action, index) => createEpisode(action, faults[index]!, random));
}

function createEpisode(action: ActionKind, fault: FaultKind, random: Random): Episode {
  const kinds = new Set<Step["kind"]>([action, fault]);
  if (random.chance(0.35)) kinds.add(random.pick(actionKinds.filter((other) => canOverlap(action, other))));
  if (random.chance(0.6)) kinds.add(random.pick(isMemberFault(fault) ? otherFaultKinds : faultKinds));
  // Only a backup uses the bucket.
  if (kinds.has("stopBucket")) kinds.add("backUp");
  return [...kinds].map((kind) => createStep(kind, random)).sort((a, b) => a.afterSeconds - b.afterSeconds);
}

/**
 * The test cluster's volumes are local to a node. A stop would wait for its archive pod on the cordoned node, while the
 * drain waits for the stop.
 */
function canOverlap(...kinds: readonly ActionKind[]): boolean {
  return !(kinds.includes("drain") && kinds.includes("stopAndStart"));
}

const isMemberFault = (kind: FaultKind) => memberFaultKinds.some((each) => each === kind);

/** Faults tend to begin later than actions, so that most of them hit an operation in progress. */
function createStep(kind: Step["kind"], random: Random): Step {
  const beginsEarly = kind === "stopBucket" || kind === "freezeSink" || actionKinds.some((each) => each === kind);
  return {
    kind,
    afterSeconds: random.between(0, beginsEarly ? 10 : 25),
    seconds: random.between(...(durationSeconds[kind] ?? [0, 0])),
    choice: random.below(30),
  };
}

function shuffled<T>(items: readonly T[], random: Random): T[] {
  const remaining = [...items];
  return items.flatMap(() => remaining.splice(random.below(remaining.length), 1));
}
