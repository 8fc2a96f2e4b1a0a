import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { type CountingJob, startCountingJob } from "../support/jobs/counting-job.ts";
import { connectionTarget, podUids, smallSpec, waitForBlockerContaining } from "../support/jobs/job-cluster.ts";
import { newestEngine as version } from "../support/members/engines.ts";
import { jarsImage, serveJars } from "../support/members/jar-sources.ts";
import { type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

/**
 * Tests spec mistakes that schema validation cannot detect. Each one is reported, affects at most one pod, and can be
 * reverted while a job is running.
 */
const namespace = "jet-e2e-mistakes";
const canary = "yellowbird";

let operator: Release;
let cluster: TestedCluster;
let job: CountingJob;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "mistakes", version });
  cluster = testedCluster(namespace, "shop");
  await cluster.apply(smallSpec(version));
  await serveJars(cluster);
  await cluster.kubectl("create", "secret", "generic", "warehouse", `--from-literal=password=${canary}`);
  await cluster.ready(3);
  job = await startCountingJob(connectionTarget(cluster, version), { name: "count" });
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(() => operator?.end());

const sidecar = (more: object) => ({
  podTemplate: { spec: { containers: [{ name: "beside", image: jarsImage, ...more }] } },
});
const secret = (format: string, key = "password") => ({
  config: {
    secrets: [{ name: "word", secretKeyRef: { name: "warehouse", key } }],
    hazelcast: { map: { other: { "in-memory-format": format } } },
  },
});
const wrongJar = { name: "driver", url: "http://jars:8000/own.jar", sha256: "0".repeat(64) };

const mistakes: readonly (readonly [
  what: string,
  edit: JetClusterSpecInput,
  named: string,
  remedy: string,
  replaced: number,
])[] = [
  ["a field that pods do not have", { podTemplate: { spec: { hostAlias: [] } } }, "hostAlias", "spec.podTemplate", 0],
  ["a value of another type", { podTemplate: { spec: { schedulerName: 7 } } }, "schedulerName", "spec.podTemplate", 0],
  ["a jar with another checksum", { classPath: [wrongJar] }, "sha256", "spec.classPath", 1],
  ["a sidecar that ends", sidecar({ command: ["sh", "-c", "exit 3"] }), "exit code 3", "spec.podTemplate", 1],
  [
    "a sidecar without its image",
    sidecar({ image: "localhost/none:1", imagePullPolicy: "Never" }),
    "ErrImageNeverPull",
    "spec.podTemplate",
    1,
  ],
  ["a secret that is not listed", secret("$SECRET{wort}"), "$SECRET{wort}", "spec.config", 1],
  ["a secret that the engine refuses and quotes", secret("$SECRET{word}"), "***", "spec.config", 1],
  ["a key that its Secret lacks", secret("BINARY", "passwort"), "passwort", "Secret", 1],
];

test.each(mistakes)("%s", async (_, edit, named, remedy, replaced) => {
  const before = await podUids(cluster);
  await cluster.apply({ ...smallSpec(version), ...edit });
  expect((await waitForBlockerContaining(cluster, named)).remedy).toContain(remedy);
  expect(await cluster.kubectl("get", "jetclusters,pods,events", "-o=json")).not.toContain(canary);
  if (edit.podTemplate) {
    const joined = (state: { state: string }) => state.state === "Joined";
    await cluster.waitFor(
      "all members to process events",
      ({ status }) => status?.members?.filter(joined).length === 3,
    );
  }
  if (named === "exit code 3") {
    const eviction = {
      apiVersion: "policy/v1",
      kind: "Eviction",
      metadata: { name: (await cluster.pods()).find(({ metadata }) => !before.includes(metadata.uid))!.metadata.name },
    };
    const path = `${cluster.at("pods", eviction.metadata.name)}/eviction?dryRun=All`;
    await expect(cluster.api.request("POST", path, eviction)).rejects.toMatchObject({ status: 429 });
  }
  await cluster.apply(smallSpec(version));
  await cluster.ready(3);
  expect((await podUids(cluster)).filter((uid) => !before.includes(uid))).toHaveLength(replaced);
  await job.expectProgress();
});
