/** A Kafka job with two maps that runs in `staging` and has a backup in a bucket, and an empty cluster `production`. */

import { join } from "node:path";
import { clusterHost, up } from "../../../cluster/cluster.ts";
import { until } from "../../../cluster/run.ts";
import { engineWithKafkaRepository } from "../../../images/engine-with-kafka.ts";
import { ensureImage } from "../../../images/images.ts";
import { kafkaExampleJar } from "../../../images/job-images.ts";
import { createSecrets, startBucket } from "../archive/bucket.ts";
import { testedCluster } from "../members/jet-clusters.ts";
import { installOperator } from "../operator/operator-release.ts";
import { runPlugin } from "../operator/plugin-from-source.ts";
import { type JobSpec, testedJob } from "./jet-jobs.ts";
import { startKafka, startTraffic } from "./kafka.ts";
import { jetJobClusterSpec } from "./versioned-job.ts";

export const promotedMaps = ["history", "first"];

export const mapsJob = (output: string) =>
  ({
    jar: { configMap: { name: "job", key: "job.jar" }, mainClass: "totals.MapsJob", arguments: ["payments", output] },
    config: { snapshotIntervalSeconds: 2 },
  }) satisfies JobSpec;

const clusterSpec = {
  ...jetJobClusterSpec("5.7.0", 1),
  image: { repository: engineWithKafkaRepository },
  resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "700Mi" } },
};

export const productionSpec = { ...clusterSpec, backup: {} };

export async function preparePromotion(namespace: string, resources: AsyncDisposableStack) {
  await up({}, console.log);
  const operator = await installOperator({ name: "promotion", watches: [namespace] });
  resources.defer(() => operator.end());
  await clusterHost.importImage((await ensureImage("hazelcast-with-kafka-5.7.0", console.log)).tar);
  const [staging, production] = [testedCluster(namespace, "staging"), testedCluster(namespace, "production")];
  const [bucket, jar] = await Promise.all([
    startBucket().then((started) => resources.use(started)),
    kafkaExampleJar(console.log, [join(import.meta.dirname, "java/totals/MapsJob.java")]),
    createSecrets(staging),
  ]);
  await staging.kubectl("create", "configmap", "job", `--from-file=job.jar=${jar}`);
  await staging.apply({ ...clusterSpec, backup: { to: { s3: bucket.s3() } } });
  await production.apply(productionSpec);
  await startKafka(namespace);
  const traffic = await startTraffic(namespace, { input: "payments", output: "staged", partitions: 2 });
  // This creates the topic of the promoted job, and reads it.
  const output = await startTraffic(namespace, { input: "unused", output: "promoted", partitions: 2 });
  const original = testedJob(staging, "totals", () => operator);
  await original.apply(mapsJob("staged"));
  await Promise.all([original.ready(), production.ready(1)]);
  await traffic.sendUntil(Number.MAX_SAFE_INTEGER);
  await until("the first results", async () => (await traffic.totals()).find(({ count }) => count > 5), {
    timeoutMillis: 120_000,
  });
  await runPlugin(namespace, "backup", "create", staging.name);
  const s3 = { ...bucket.s3("reader"), prefix: `${namespace}/${staging.name}` };
  const copy = { job: original.name, original: "Running" as const, maps: promotedMaps.map((name) => ({ name })) };
  const promoted = testedJob(production, "promoted", () => operator);
  return { staging, production, original, promoted, traffic, output, s3, copy };
}
