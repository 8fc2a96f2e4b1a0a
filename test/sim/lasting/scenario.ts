/** A scenario is a random combination of features, with one fault that never ends. */

import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJobSpecInput } from "../../../src/api/jetjob/jet-job.ts";
import { contentHash } from "../../../src/lib/hash.ts";
import { programSpec } from "../jetjob/programs.ts";
import { createRandom } from "../model/random.ts";
import { maintenanceWindows } from "../stop-workloads.ts";
import type { LastingFault } from "./lasting-faults.ts";
import { lastingFaults } from "./lasting-faults.ts";

export const featureKinds = ["autoscaling", "full heaps", "autoRestore", "Retain", "windows", "uploaded JAR"] as const;
type Feature = (typeof featureKinds)[number];

/** What has just been asked for when the fault begins. */
const moments = ["nothing", "nothing", "more members", "a rolling update", "a job upgrade"] as const;

const stories = ["upgrade", "suspension", "deletion", "overload"] as const;
const endings = ["stop", "total loss"] as const;
const lostCopies = ["a damaged backup", "a deleted volume"] as const;

export interface Scenario {
  readonly features: readonly Feature[];
  readonly fault: LastingFault;
  readonly moment: (typeof moments)[number];
  readonly size: number;
  readonly story: (typeof stories)[number];
  readonly ending: (typeof endings | typeof lostCopies)[number] | "deleted pods";
  /** Set if the fault has lasted for a while when the user asks for `moment`. */
  readonly isFaultFirst?: boolean;
  /** Set if backups go to a bucket, which is lost when the fault begins. */
  readonly losesBucket?: boolean;
  /** Set if Kubernetes throttles the events that explain a refused pod. */
  readonly dropsEvents?: boolean;
  /** Set if no new pod can start until all deleted pods are gone. */
  readonly lacksReplacements?: boolean;
  /** How the pods are deleted. The default is a random choice. */
  readonly deletion?: { readonly sparedPods: number; readonly intervalMillis: number };
}

export function drawScenario(seed: number): Scenario {
  const random = createRandom(seed * 7_919 + 13);
  const faults = Object.keys(lastingFaults) as LastingFault[];
  const scenario = {
    features: featureKinds.filter(() => random.chance(0.6)),
    // The faults take turns, so that few seeds cover all pairs.
    fault: faults[seed % faults.length] as LastingFault,
    moment: random.pick(moments),
    size: random.pick([3, 3, 3, 5]),
    story: random.pick(stories),
    ending: random.pick(endings),
    isFaultFirst: random.chance(0.25),
    losesBucket: seed % 7 >= 5,
    dropsEvents: seed % 5 === 0,
  };
  if (random.chance(0.3)) return { ...scenario, ending: random.pick(lostCopies) };
  if (!random.chance(0.3)) return scenario;
  // With neither a volume nor a new member, the state has nowhere to go.
  return {
    ...scenario,
    ending: "deleted pods",
    lacksReplacements: scenario.fault !== "a full volume" && random.chance(0.5),
  };
}

export function clusterSpecOf({ features, size, losesBucket }: Scenario): JetClusterSpecInput {
  return {
    replicas: size,
    resources: { limits: { cpu: "1", memory: "2Gi" } },
    jobs: { allowJetJobs: true, quorumRefresh: "Automatic" },
    losslessRestart: { mode: "Archive", archive: { storage: { size: "10Gi" }, keep: 1 } },
    backup: {
      schedule: "* * * * *",
      keep: 2,
      ...(losesBucket && { to: { s3: { bucket: "backups" } } }),
      ...(features.includes("autoRestore") && { autoRestore: { maxAgeSeconds: 86_400 } }),
    },
    ...(features.includes("windows") && { maintenanceWindows }),
    ...(features.includes("autoscaling") && {
      autoscaling: { mode: "Automatic", maxReplicas: size + 2, scaleDownDelaySeconds: 60 },
      monitoring: { loadSignals: { windowSeconds: 60 } },
    }),
  };
}

export function jobSpecOf({ features }: Scenario, program = "healthy_1"): Partial<JetJobSpecInput> {
  const uploaded = { jar: { upload: "job.jar", sha256: contentHash(program).padStart(64, "0"), arguments: [program] } };
  return {
    ...(features.includes("uploaded JAR") ? uploaded : programSpec(program, "jar")),
    ...(features.includes("Retain") && { deletionPolicy: "Retain" }),
  };
}
