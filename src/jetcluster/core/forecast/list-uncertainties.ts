import { statusLimit } from "../../../api/common/validation-limits.ts";
import { requiredPlacements } from "../desired/pod/wait-for-zone-and-address.ts";
import { nameAndId, unfinishedJobs } from "../model/jobs/job-status-queries.ts";
import type { Observation } from "../model/observation.ts";
import type { ForecastStep } from "./describe-step.ts";

/**
 * Lists what cannot be predicted about these steps without running them. Each entry is a sentence fragment, such as
 * "whether new pods start".
 */
export function listUncertainties(present: Observation, steps: readonly ForecastStep[]): string[] {
  const members = new Set(steps.flatMap((step) => step.members));
  const source = !present.statefulSet && steps.length > 0 ? describeUnreadSource(present.cluster.spec) : [];
  if (steps.some(({ reason }) => reason === "SettingsChanged")) source.push(memberVerdicts);
  if (members.size === 0) return source;
  const existingPods = new Set(present.pods.map(({ name }) => name));
  const isStarted = steps.some(({ reason }) => podStartingReasons.includes(reason));
  const large = unfinishedJobs(present).filter(({ completeness }) => completeness.kind !== "Small");
  const membersLeave = [...members].some((name) => existingPods.has(name));
  const unlisted = (present.cluster.status?.jobs?.length ?? 0) >= statusLimit.jobs;
  const lacksMembers = present.members.length < (present.statefulSet?.replicas ?? 0);
  return [
    ...source,
    ...(lacksMembers && steps.some(({ reason }) => reason === "MemberReplaced")
      ? ["whether the members that are missing now come back; until then, no running member is replaced"]
      : []),
    ...(isStarted
      ? ["whether new pods start: room on the nodes, the image, what the engine makes of its configuration"]
      : []),
    ...(isStarted
      ? requiredPlacements(present.cluster.spec).map((what) => `whether each member gets its ${what.replace("-", " ")}`)
      : []),
    ...(membersLeave && large.length > 0
      ? [
          `whether the remaining members have enough memory for the large snapshots of ${large.map(nameAndId).join(", ")}`,
        ]
      : []),
    ...(unlisted ? [`what happens to jobs beyond the first ${statusLimit.jobs}: the status does not list them`] : []),
  ];
}

const memberVerdicts =
  "whether the members accept the settings: they refuse a mistake, " +
  "and restart if a structure in use would change in more than a map's expiry, eviction or indexes";

function describeUnreadSource({ restoreFrom, backup }: Observation["cluster"]["spec"]): string[] {
  if (restoreFrom)
    return [
      "whether the source in spec.restoreFrom can be read, which maps and jobs it has, and whether they wait for resume-jobs",
    ];
  return backup?.to ? ["whether spec.backup.to has copies of an earlier cluster, about which you are asked first"] : [];
}

const podStartingReasons: readonly ForecastStep["reason"][] = [
  "CreateStatefulSet",
  "ScalingUp",
  "MemberReplaced",
  "Starting",
];
