/** The smallest manifests, and the production example as users copy it. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import type { JetJobSpecInput } from "../../src/api/jetjob/jet-job.ts";
import { acknowledgeLoss, jobReportsLoss } from "../chaos/statuses.ts";
import { addresses } from "../cluster/paths.ts";
import { createSecrets, type TestedBucket } from "../e2e/support/archive/bucket.ts";
import { testedJob } from "../e2e/support/jobs/jet-jobs.ts";
import { sampleJobArguments } from "../e2e/support/jobs/sample-job.ts";
import { condition, type TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import { removeClusters } from "../e2e/support/operator/operator-release.ts";
import { sampleJobJar } from "../images/sample-job.ts";
import type { VariantName } from "./results.ts";
import { clientLabels, memberResources, type SharedProperties, sampleJob, type Variant } from "./variant.ts";

type ManifestName = Exclude<VariantName, "plain">;

export function readManifests(name: ManifestName): { cluster: JetClusterSpecInput; job: Partial<JetJobSpecInput> } {
  if (name === "smallest") return { cluster: { replicas: 3, jobs: { allowJetJobs: true } }, job: {} };
  const text = readFileSync(join(import.meta.dirname, "../../examples/production.yaml"), "utf8");
  const objects = parseAllDocuments(text).map((each) => each.toJS());
  const specOf = (wanted: string) => objects.find(({ kind }) => kind === wanted).spec;
  return { cluster: specOf("JetCluster"), job: specOf("JetJob") };
}

interface Adaptation {
  readonly bucket: TestedBucket;
  readonly failureDetection: "Ping" | undefined;
  readonly properties: SharedProperties;
}

/** Replaces only what the test cluster lacks: a node for each member, the resources, the bucket and the clients. */
function adapt(
  { scheduling: _, ...spec }: JetClusterSpecInput,
  { bucket, failureDetection, properties }: Adaptation,
): JetClusterSpecInput {
  // The address range admits the API server's proxy, through which the members are queried.
  const clients = [{ podSelector: { matchLabels: clientLabels } }, { ipBlock: { cidr: addresses.nodeLinks } }];
  return {
    ...spec,
    config: { ...spec.config, properties: { ...spec.config?.properties, ...properties } },
    resources: memberResources,
    network: { ...spec.network, clients, ...(failureDetection && { failureDetection }) },
    ...(spec.backup?.to && { backup: { ...spec.backup, to: { s3: bucket.s3() } } }),
  };
}

const jobOf = (cluster: TestedCluster) => testedJob(cluster, `${cluster.name}-count`, () => undefined);

export function recommended(name: ManifestName, adaptation: Adaptation): Variant {
  const manifests = readManifests(name);
  const { replicas = 3 } = manifests.cluster;
  return {
    name,
    replicas,
    async create(cluster) {
      const configMap = { name: `${cluster.name}-jar`, key: "job.jar" };
      const file = await sampleJobJar("platform", console.log);
      await cluster.kubectl("create", "configmap", configMap.name, `--from-file=${configMap.key}=${file}`);
      await createSecrets(cluster);
      await cluster.apply(adapt(manifests.cluster, adaptation));
      await cluster.ready(replicas);
      // With this argument, the program calls `newJob(pipeline)` and leaves the job's settings to the operator.
      const jar = { configMap, arguments: [...sampleJobArguments(sampleJob), "plain=true"] };
      await jobOf(cluster).apply({ ...manifests.job, cluster: cluster.name, jar });
      await jobOf(cluster).ready();
    },
    remove: ({ namespace }) => removeClusters(namespace),
    async clearStatus(cluster) {
      await cluster.ready(replicas, 180_000);
      await acknowledgeLoss(cluster, () => undefined);
      await cluster.waitFor("StateLost=False", (now) => condition(now, "StateLost")?.status === "False", 60_000);
      await jobOf(cluster).ready(120_000);
    },
    async readStatus(cluster) {
      const found = condition(await cluster.read(), "StateLost");
      if (!found) throw new Error("the status lacks the condition StateLost");
      return {
        stateLost: found.status,
        reason: found.reason,
        jobReportsLoss: jobReportsLoss(await jobOf(cluster).read()),
      };
    },
  };
}
