/** Sets up what a chaos run acts on: three nodes, Kafka, the operator, a JetCluster and its JetJobs. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import type { JetJobSpecInput } from "../../src/api/jetjob/jet-job.ts";
import type { Progress } from "../cluster/binaries.ts";
import { clusterHost, up } from "../cluster/cluster.ts";
import { connect } from "../cluster/kube-watch.ts";
import { addresses, nodePlans } from "../cluster/paths.ts";
import { until } from "../cluster/run.ts";
import { archiveModeSpec } from "../e2e/support/archive/archived-clusters.ts";
import { createSecrets, type TestedBucket } from "../e2e/support/archive/bucket.ts";
import type { EngineClient } from "../e2e/support/clients/clients.ts";
import { type JobSpec, type TestedJob, testedJob } from "../e2e/support/jobs/jet-jobs.ts";
import { startKafka, startTraffic, type Traffic } from "../e2e/support/jobs/kafka.ts";
import { testedDetection } from "../e2e/support/members/failure-detection.ts";
import { disposableSpec, type TestedCluster, testedCluster } from "../e2e/support/members/jet-clusters.ts";
import { installOperator, type Release, restrictedNamespace } from "../e2e/support/operator/operator-release.ts";
import { engineWithKafkaRepository } from "../images/engine-with-kafka.ts";
import { cachedImage } from "../images/image-cache.ts";
import { ensureImage } from "../images/images.ts";
import { kafkaExampleJar } from "../images/job-images.ts";
import { operatorRecipeWithout, type RemovedGate } from "./removed-gates.ts";

const namespace = "jet-chaos";
/** Maps have one partition backup by default, so this number applies to them too. */
export const backupCount = 1;
export const clusterSizes = { small: 3, large: 5 } as const;
/** Makes `Traffic.sendUntil` send without an end. */
export const unlimitedRounds = Number.MAX_SAFE_INTEGER;

/** A job's topics. The job has the name of its output topic. */
export interface Pipeline {
  readonly input: string;
  readonly output: string;
  readonly traffic: Traffic;
}

export interface Environment {
  readonly cluster: TestedCluster;
  readonly operator: Release;
  readonly bucket: TestedBucket;
  readonly jobs: readonly (TestedJob & Pipeline)[];
  readonly weight?: {
    readonly sqlJob: TestedJob;
    readonly client: EngineClient;
    countMissingBallast(): Promise<number>;
  };
  /** The size that was last requested. */
  replicas: number;
  /** How many of these pods a lasting fault keeps away. */
  absentPods: number;
}

const exampleSpec = (file: string) =>
  parse(readFileSync(join(import.meta.dirname, "../../examples/kafka", file), "utf8")).spec;
const exampleJob: JetJobSpecInput = exampleSpec("job.yaml");
const jarConfigMap = { name: "totals", key: "totals.jar" };
export const clientLabels = { "jet-e2e/client": "yes" };

function clusterSpec(bucket: TestedBucket): JetClusterSpecInput {
  return {
    ...disposableSpec,
    ...archiveModeSpec(clientLabels),
    replicas: clusterSizes.small,
    version: "5.7.0",
    image: { repository: engineWithKafkaRepository },
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "700Mi" } },
    // The address range admits this process and the API server's proxy, through which the run queries the members.
    network: {
      ...testedDetection("Heartbeat").network,
      clients: [{ podSelector: { matchLabels: clientLabels } }, { ipBlock: { cidr: addresses.nodeLinks } }],
    },
    jobs: { allowJetJobs: true },
    splitBrain: { settleSeconds: 5 },
    backup: { keep: 2, to: { s3: bucket.s3() } },
    config: { properties: testedDetection("Heartbeat").properties },
  };
}

/** Returns the spec of the Kafka example without any job settings. Each label is another revision. */
export function jobSpec({ input, output }: Pipeline, label: string): JobSpec {
  const { config: _, ...spec } = exampleJob;
  return { ...spec, jar: { configMap: jarConfigMap, arguments: [input, output, label] } };
}

/** Starts Kafka and its input. Call this while only the first node is up, so that no other has to import the image. */
export async function startPipelines(count: number): Promise<Pipeline[]> {
  await restrictedNamespace(namespace);
  const api = connect(clusterHost.kubeconfigPath);
  const readAccount = () => api.request("GET", `/api/v1/namespaces/${namespace}/serviceaccounts/default`);
  await until("the namespace's ServiceAccount", readAccount, { timeoutMillis: 60_000 });
  await startKafka(namespace);
  const pipelines: Pipeline[] = [];
  for (let number = 1; number <= count; number += 1) {
    const topics = { input: `payments-${number}`, output: `totals-${number}` };
    const traffic = await startTraffic(namespace, { ...topics, partitions: 3 });
    await traffic.sendUntil(unlimitedRounds);
    pipelines.push({ ...topics, traffic });
  }
  return pipelines;
}

interface EnvironmentParts {
  readonly pipelines: readonly Pipeline[];
  readonly bucket: TestedBucket;
  readonly removedGate: RemovedGate | undefined;
}

/** Adds the other nodes, and resolves when the cluster and its jobs are Ready. */
export async function startEnvironment(parts: EnvironmentParts, progress: Progress): Promise<Environment> {
  const { pipelines, bucket, removedGate } = parts;
  await up({ nodes: 3 }, progress);
  const cluster = testedCluster(namespace, exampleJob.cluster);
  progress("installing the operator");
  const [operator] = await Promise.all([startOperator(removedGate, progress), prepareMembers(cluster, progress)]);
  progress("starting the members");
  await cluster.apply(clusterSpec(bucket));
  const jobs = pipelines.map((pipeline) => ({ ...testedJob(cluster, pipeline.output, () => operator), ...pipeline }));
  for (const job of jobs) await job.apply(jobSpec(job, "initial"));
  await cluster.ready(clusterSizes.small);
  progress("starting the jobs");
  for (const job of jobs) await job.ready();
  return { cluster, operator, bucket, jobs, replicas: clusterSizes.small, absentPods: 0 };
}

async function startOperator(removedGate: RemovedGate | undefined, progress: Progress): Promise<Release> {
  const values = [`--set=nodeSelector.kubernetes\\.io/hostname=${nodePlans[0].name}`];
  if (removedGate) {
    const { reference, tar } = await cachedImage(operatorRecipeWithout(removedGate), progress);
    await clusterHost.importImage(tar);
    values.push(`--set-string=image.tag=${reference.slice(reference.lastIndexOf(":") + 1)}`);
  }
  return await installOperator({ name: "chaos", watches: [namespace], values });
}

async function prepareMembers(cluster: TestedCluster, progress: Progress): Promise<void> {
  await clusterHost.importImage((await ensureImage("hazelcast-with-kafka-5.7.0", progress)).tar);
  const jar = await kafkaExampleJar(progress);
  await cluster.kubectl("create", "configmap", jarConfigMap.name, `--from-file=${jarConfigMap.key}=${jar}`);
  await createSecrets(cluster);
}
