import { statusLimit } from "../../api/limits.ts";
import { placementWanted } from "../desired/placement.ts";
import { nameAndId, unfinishedJobs } from "../evidence/jobs.ts";
import type { Observation } from "../evidence/observation.ts";
import type { ForecastStep } from "./told.ts";

/** Lists, as clauses, what cannot be predicted about these steps without running them. */
export function notKnown(present: Observation, steps: readonly ForecastStep[]): string[] {
  const members = new Set(steps.flatMap((step) => step.members));
  if (members.size === 0) return [];
  const there = new Set(present.pods.map(({ name }) => name));
  const isStarted = steps.some(({ reason }) => startsPods.includes(reason));
  const large = unfinishedJobs(present).filter(({ completeness }) => completeness.kind !== "Small");
  const leave = [...members].some((name) => there.has(name));
  const unlisted = (present.cluster.status?.jobs?.length ?? 0) >= statusLimit.jobs;
  return [
    ...(isStarted
      ? ["whether new pods start: room on the nodes, the image, what the engine makes of its configuration"]
      : []),
    ...(isStarted
      ? placementWanted(present.cluster.spec).map((what) => `whether each member gets its ${what.replace("-", " ")}`)
      : []),
    ...(leave && large.length > 0
      ? [`whether the members that stay have room for the large snapshots of ${large.map(nameAndId).join(", ")}`]
      : []),
    ...(unlisted ? [`what becomes of more than ${statusLimit.jobs} jobs: status names no others`] : []),
  ];
}

const startsPods: readonly ForecastStep["reason"][] = ["CreateStatefulSet", "ScalingUp", "MemberReplaced", "Starting"];
