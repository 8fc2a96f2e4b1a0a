import { afterAll, beforeAll, expect, test } from "vitest";
import { readAuditedRequests } from "../support/kubernetes/api-requests.ts";
import { newestEngine, testedEngines } from "../support/members/engines.ts";
import {
  condition,
  disposableSpec,
  startMillis,
  type TestedCluster,
  testedCluster,
} from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";
import type { Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-windows";
const [version = newestEngine] = testedEngines;
const spec = {
  replicas: 3,
  version,
  ...disposableSpec,
  resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "450Mi" } },
};

let operator: Release;
let cluster: TestedCluster;

beforeAll(async () => {
  operator = await operatorFor(namespace, { name: "windows", version });
  cluster = testedCluster(namespace, "orders");
  await cluster.remove();
});
afterAll(async () => {
  await cluster?.remove();
  await operator?.end();
});

test("a rollout starts when its maintenance window opens, and until then the cluster is Ready and can be drained", async () => {
  await cluster.apply(spec);
  await cluster.ready(3);
  const since = Date.now();
  // The window opens at least two minutes from now. The checks before it take only seconds.
  const opensAt = new Date(Math.ceil(since / 60_000 + 2) * 60_000);
  const schedule = `${opensAt.getUTCMinutes()} ${opensAt.getUTCHours()} * * *`;
  const window = { name: "soon", schedule, durationSeconds: 3_600 };
  await cluster.apply({ ...spec, jvm: { heapPercent: 50 }, maintenanceWindows: [window] });
  const waiting = await cluster.waitFor(
    "the window",
    (now) => condition(now, "Reconciling")?.reason === "WaitingForWindow",
  );
  expect(condition(waiting, "Ready")).toMatchObject({ status: "True" });
  expect(waiting.status?.pendingTemplate?.reason).toContain("soon");
  const budget = await cluster.kubectl("get", "poddisruptionbudget", "orders", "-o", "jsonpath={.spec.maxUnavailable}");
  expect(budget).toBe("1");

  const isRolledOut = ({ status }: typeof waiting) => status?.lastOperation?.kind === "Roll" && !status.operation;
  await cluster.waitFor("the members to be replaced", isRolledOut, 3 * startMillis);
  const replaced = readAuditedRequests(operator.user, since).filter(
    (each) => each.verb === "delete" && each.resource === "pods",
  );
  expect(replaced.map(({ name }) => name).sort()).toEqual(["orders-0", "orders-1", "orders-2"]);
  const late = Math.min(...replaced.map(({ at }) => at)) - opensAt.getTime();
  expect(late).toBeGreaterThanOrEqual(0);
  expect(late).toBeLessThan(60_000);
}, 2_400_000);
