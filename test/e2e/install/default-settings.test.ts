/** Tests the defaults that depend on Kubernetes. No test waits for a member to start. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterHost, up } from "../../cluster/cluster.ts";
import { testedCluster } from "../support/members/jet-clusters.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-defaults";
/** The pods stay Pending, so that they take no processor time. */
const spec = { replicas: 1, scheduling: { nodeSelector: { pool: "none" } }, deletion: { graceful: false } };
let operator: Release;

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "defaults", watches: [namespace], values: ["--set=replicas=2"] });
});
afterAll(() => operator?.end());

async function resourcesOfNewCluster(name: string) {
  const cluster = testedCluster(namespace, name);
  await cluster.apply(spec);
  const { status } = await cluster.waitFor("the resources", (now) => now.status?.inEffect?.resources !== undefined);
  await expect.poll(() => cluster.pods(), { timeout: 60_000 }).toHaveLength(1);
  expect((await cluster.read()).status?.pendingTemplate).toBeUndefined();
  const pod = await cluster.kubectl("get", "pod", `${name}-0`, "-o=jsonpath={.spec.containers[0].resources}");
  return { inEffect: status?.inEffect?.resources, pod: JSON.parse(pod) };
}

test("the members of a new cluster get default resources", async () => {
  const defaults = { requests: { memory: "2Gi", cpu: "100m" }, limits: { memory: "2Gi" } };
  expect(await resourcesOfNewCluster("plain")).toEqual({ inEffect: defaults, pod: defaults });
});

test("the second operator takes over, and leaves the memory to a LimitRange", async () => {
  const leader = await operator.pod();
  await clusterHost.kubectl(["delete", "pod", "-n", operator.namespace, leader]);
  await operator.leads();
  const range = { limits: [{ type: "Container", default: { memory: "3Gi" } }] };
  const manifest = { apiVersion: "v1", kind: "LimitRange", metadata: { name: "memory", namespace }, spec: range };
  await testedCluster(namespace, "limited").api.request(
    "POST",
    `/api/v1/namespaces/${namespace}/limitranges`,
    manifest,
  );
  expect(await resourcesOfNewCluster("limited")).toMatchObject({
    inEffect: { requests: { cpu: "100m" } },
    pod: { limits: { memory: "3Gi" } },
  });
});
