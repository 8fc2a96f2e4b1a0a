/** The JetCluster and the JetJobs on which one side runs its operations. */

import { dirname } from "node:path/posix";
import type { JetCluster, JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { type KubeObject, watch } from "../../../test/cluster/kube-watch.ts";
import { testedJob } from "../../../test/e2e/support/jobs/jet-jobs.ts";
import { jetJobClusterSpec, uploadVersionedJar, versionedSpec } from "../../../test/e2e/support/jobs/versioned-job.ts";
import type { EngineVersion } from "../../../test/e2e/support/members/engines.ts";
import { type TestedCluster, testedCluster } from "../../../test/e2e/support/members/jet-clusters.ts";
import { removeClusters } from "../../../test/e2e/support/operator/operator-release.ts";
import type { PlannedCluster } from "./settings.ts";
import { type Workload, workloads } from "./workloads.ts";

export interface Pod extends KubeObject {
  readonly status: {
    readonly podIP?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly containerStatuses?: readonly {
      readonly name: string;
      readonly containerID?: string;
      readonly state?: { readonly terminated?: { readonly exitCode: number; readonly message?: string } };
    }[];
  };
}

export interface MeasuredCluster extends Disposable {
  readonly handle: TestedCluster;
  readonly workload: Workload;
  /** The JetCluster as the API server returned it after the last edit. Its status is outdated. */
  requested(): JetCluster;
  /** Merges these fields into the spec. */
  edit(spec: JetClusterSpecInput): Promise<void>;
  /** The versions that each JetJob has been given, by its name. */
  readonly jobVersions: ReadonlyMap<string, readonly string[]>;
  /** Creates the JetJob with this number, or changes it to its next version. */
  applyJob(number: number): Promise<JetJob>;
  /** All pods of the namespace, from a watch. */
  pods(): readonly Pod[];
  /** Deletes everything without a graceful stop. It does not need the operator. */
  remove(): Promise<void>;
}

export const usualSize = 3;

/** The first job shows a gap to within 20 ms. The others are light, so that 20 jobs do not saturate two CPUs. */
const jobSettings = (number: number, workload: Workload) =>
  number === 1 ? { ...workload, rate: 50 } : { rate: 10, snapshotIntervalSeconds: 5, idleKeys: 0 };

/** The baseline borrows the operator's pod template, but leaves gracefully without a demotion and has the engine's delays. */
export const plainEngine = {
  jvm: {
    options: [
      "-Djetoperator.demote=false",
      "-Djetoperator.hold=false",
      "-Djetoperator.promptRestart=false",
      "-Dhazelcast.jet.job.scan.period=5000",
      "-Dsun.net.inetaddr.ttl=30",
      "-Dsun.net.inetaddr.negative.ttl=10",
    ],
  },
  config: {
    properties: { "hazelcast.wait.seconds.before.join": "5" },
  },
} satisfies JetClusterSpecInput;

/** Creates the JetCluster, without waiting for its members. */
export async function createCluster(
  namespace: string,
  name: string,
  version: EngineVersion,
  plan: PlannedCluster & { readonly spec: JetClusterSpecInput },
): Promise<MeasuredCluster> {
  const workload = workloads[plan.workload];
  const handle = testedCluster(namespace, name);
  const spec = { ...clusterSpec(version, workload), ...plan.spec };
  // The handle's own apply would add the tests' settings, which turn the optimizing compiler off.
  await handle.api.request("POST", dirname(handle.path), { ...JSON.parse(handle.manifest(spec)), spec });
  await uploadVersionedJar(handle, version);
  let requested = await handle.read();
  const jobVersions = new Map<string, readonly string[]>();
  const pods = watch<Pod>(handle.api, `/api/v1/namespaces/${namespace}/pods`, () => undefined);
  return {
    handle,
    workload,
    requested: () => requested,
    async edit(spec) {
      requested = (await mergePatch(handle, handle.path, { spec })) as JetCluster;
    },
    jobVersions,
    async applyJob(number) {
      const job = testedJob(handle, `${name}-job-${number}`, () => undefined);
      const earlier = jobVersions.get(job.name) ?? [];
      const label = `v${earlier.length + 1}`;
      jobVersions.set(job.name, [...earlier, label]);
      const { rate, idleKeys, snapshotIntervalSeconds } = jobSettings(number, workload);
      await job.apply({
        ...versionedSpec(job.name, { version: label, rate, idleKeys }),
        config: { snapshotIntervalSeconds },
      });
      return job.read();
    },
    pods: pods.items,
    remove: () => removeEverything(handle),
    [Symbol.dispose]: pods.stop,
  };
}

function clusterSpec(version: EngineVersion, { memoryLimit }: Workload): JetClusterSpecInput {
  // The tests shorten the wait before a job is resumed. Users get the default, so the benchmark keeps it.
  const { splitBrain: _, ...spec } = jetJobClusterSpec(version, usualSize);
  return {
    ...spec,
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: memoryLimit } },
    losslessRestart: { mode: "Archive", archive: { storage: { size: "8Gi" } } },
    // The benchmark connects to the members from this machine.
    network: { policy: "None" },
  };
}

export function mergePatch({ api }: TestedCluster, path: string, patch: object): Promise<unknown> {
  return api.request("PATCH", path, patch, "application/merge-patch+json");
}

async function removeEverything({ namespace, kubectl }: TestedCluster): Promise<void> {
  await removeClusters(namespace);
  await kubectl("delete", "statefulsets,jobs", "--all", "--cascade=orphan");
  await kubectl("delete", "pods", "--all", "--grace-period=1");
  await kubectl("delete", "persistentvolumeclaims", "--all");
}
