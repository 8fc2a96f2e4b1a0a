import { afterAll, beforeAll, beforeEach, expect, onTestFailed, test } from "vitest";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { naming } from "../../naming.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import type { EngineClient } from "../support/clients/clients.ts";
import { type CountingJob, startCountingJob } from "../support/jobs/counting-job.ts";
import {
  connectionTarget,
  plannedStepReasons,
  podUids,
  runSuggestedCommand,
  smallSpec,
} from "../support/jobs/job-cluster.ts";
import { testedEngines } from "../support/members/engines.ts";
import { createFactStore, factMap, factStoreClasses, readMemberFact } from "../support/members/fact-store.ts";
import { jarKinds, jarsImage, serveJars } from "../support/members/jar-sources.ts";
import { condition, type TestedCluster, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import { operatorImage, type Release } from "../support/operator/operator-release.ts";

/**
 * Adds a MapStore with a password, jars from every kind of source, a sidecar and other pod settings to a running
 * cluster. Each test depends on the previous ones.
 */
const namespace = "jet-e2e-own-pod";
const version = testedEngines[0]!;
const canary = "yellowbird";
const password = `${canary} "a": \\n #$(b) \${c} * ä`;

let operator: Release;
let cluster: TestedCluster;
let job: CountingJob;
let client: EngineClient;

const shared = { name: "shared", mountPath: "/shared" };
const podTemplate = {
  metadata: { labels: { team: "shop" } },
  spec: {
    terminationGracePeriodSeconds: 180,
    hostAliases: [{ ip: "127.0.0.9", hostnames: ["warehouse"] }],
    dnsConfig: { options: [{ name: "ndots", value: "2" }] },
    volumes: [{ name: "shared", emptyDir: {} }],
    initContainers: [
      {
        name: "prepare",
        image: jarsImage,
        command: ["sh", "-c", "printf prepared >/shared/init"],
        volumeMounts: [shared],
      },
    ],
    containers: [
      {
        name: "engine",
        volumeMounts: [shared],
        envFrom: [{ configMapRef: { name: "variables" } }],
        readinessProbe: { failureThreshold: 20 },
      },
      {
        name: "beside",
        image: jarsImage,
        command: ["sh", "-c", "trap exit TERM; printf beside >/shared/sidecar; sleep 3600 & wait"],
        volumeMounts: [shared],
      },
    ],
  },
};

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "own-pod", version });
  cluster = testedCluster(namespace, "shop");
  await cluster.apply(smallSpec(version));
  await createFactStore(cluster);
  await cluster.kubectl("create", "secret", "generic", "warehouse", `--from-literal=password=${password}`);
  await cluster.kubectl(
    "create",
    "configmap",
    "variables",
    "--from-literal=REGION=north",
    "--from-literal=HZ_CLUSTERNAME=other",
  );
  await cluster.ready(3);
  job = await startCountingJob(connectionTarget(cluster, version), { name: "count" });
});
beforeEach(() => onTestFailed(() => printState(cluster, operator)));
afterAll(() => operator?.end());

test("applies all changes in one rolling update as the plan predicted, and the job keeps running", async () => {
  const spec: JetClusterSpecInput = {
    ...smallSpec(version),
    podTemplate,
    serviceAccount: { annotations: { "example.com/role": "shop" } },
    classPath: [factStoreClasses, ...Object.values(await serveJars(cluster))],
    config: {
      secrets: [{ name: "warehouse-password", secretKeyRef: { name: "warehouse", key: "password" } }],
      hazelcast: { map: factMap({ login: "shop:$SECRET{warehouse-password}" }) },
    },
  };
  const plannedReasons = await plannedStepReasons(cluster, spec);
  expect(plannedReasons.filter((reason) => ["MemberReplaced", "Stopping"].includes(reason))).toEqual(
    Array(3).fill("MemberReplaced"),
  );
  await cluster.apply(spec);
  expect((await cluster.ready(3)).status?.lastOperation).toMatchObject({ kind: "Roll", result: "Succeeded" });
  await job.expectProgress();
  client = await nextReader(undefined, connectionTarget(cluster, version));
});

test.each(jarKinds)("the MapStore from a ConfigMap finds the jar from the %s", async (kind) => {
  expect(await readMemberFact(client, "resource", `${kind}.txt`)).toBe(`from ${kind}`);
});

test("gives members the settings of the pod template, except variables that override the spec", async () => {
  expect(await readMemberFact(client, "file", "/shared/init")).toBe("prepared");
  expect(await readMemberFact(client, "file", "/shared/sidecar")).toBe("beside");
  expect(await readMemberFact(client, "file", "/etc/hosts")).toContain("warehouse");
  expect(await readMemberFact(client, "file", "/etc/resolv.conf")).toContain("ndots:2");
  expect(await readMemberFact(client, "variable", "REGION")).toBe("north");
  expect(await readMemberFact(client, "variable", "HZ_CLUSTERNAME")).toBeNull();
  const [pod] = await cluster.pods();
  expect(pod).toMatchObject({ metadata: { labels: { team: "shop" } }, spec: { terminationGracePeriodSeconds: 180 } });
  expect(pod?.spec.containers[0]).toMatchObject({
    readinessProbe: { failureThreshold: 20, httpGet: { port: "member" } },
  });
  expect(await cluster.kubectl("get", "serviceaccount", "shop", "-o=yaml")).toContain("example.com/role: shop");
});

test("passes the password to the MapStore unchanged, and leaks it to no object, event or log", async () => {
  expect(await readMemberFact(client, "property", "login")).toBe(`shop:${password}`);
  const logs = await cluster.kubectl("logs", "-l=team=shop", "--all-containers", "--tail=-1");
  expect(logs).toContain("login=shop:***");
  const objects = await cluster.kubectl("get", "jetclusters,configmaps,statefulsets,pods,events", "-o=json");
  for (const text of [logs, objects, await operator.log()]) expect(text).not.toContain(canary);
});

test("an upgrade of the operator restarts none of these members", async () => {
  const before = await podUids(cluster);
  await operator.upgrade(await operatorImage("operator-next"));
  await cluster.waitFor("the newer operator's template", ({ status }) => status?.pendingTemplate !== undefined);
  await cluster.ready(3);
  expect(await podUids(cluster)).toEqual(before);
});

test("reports a changed Secret with the command that rolls it out to the members", async () => {
  const before = await podUids(cluster);
  await cluster.kubectl("patch", "secret", "warehouse", '--patch={"stringData":{"password":"another one"}}');
  const changed = await cluster.waitFor("the change", (now) => condition(now, "SecretsCurrent")?.status === "False");
  const { message } = condition(changed, "SecretsCurrent")!;
  expect(message).toEqual(naming("warehouse-password"));
  expect(await podUids(cluster)).toEqual(before);
  await runSuggestedCommand(message);
  await cluster.waitFor("the rollout", ({ status }) => status?.operation?.kind === "Roll");
  expect(condition(await cluster.ready(3), "SecretsCurrent")?.status).toBe("True");
  expect(await readMemberFact(client, "property", "login")).toBe("shop:another one");
  await job.expectProgress();
});
