import { afterEach, beforeEach, expect, test } from "vitest";
import { cluster } from "../cluster-fixture.ts";
import { type ApiServer, apiServer, now, sendError } from "../fake-api-server.ts";
import { jetJob } from "../jetjob/job-fixture.ts";
import { leaseRenewedAt, operatorDeployment, podUnreadySince } from "../operator-fixture.ts";

let api: ApiServer;
beforeEach(async () => {
  api = await apiServer();
  api.objects["jetclusters"] = [cluster("orders")];
  api.objects["jetjobs"] = [jetJob("fraud")];
  api.objects["deployments"] = [operatorDeployment];
  api.objects["leases"] = [leaseRenewedAt(now - 100_000)];
});
afterEach(() => api.stop());

const whyCode = async () => (await api.plugin("why", "orders")).code;
const editDeployment = (from: string, to: string) => {
  api.objects["deployments"] = [JSON.parse(JSON.stringify(operatorDeployment).replace(from, to))];
};

function forbid(path: RegExp): void {
  api.instead = ({ url = "" }, response) => {
    if (path.test(url)) sendError(response, 403, "Forbidden", "forbidden");
    return path.test(url);
  };
}

test.each(["orders", "jetjob/fraud"])("an expired Lease makes the status of %s outdated", async (name) => {
  expect(await api.plugin("why", name)).toMatchObject({
    code: 3,
    printed: expect.stringMatching(/outdated.*Lease.*\n +State +unknown/),
  });
  expect((await api.plugin("status", name)).printed).toMatch(/^.*NotSeenByOperator/);
});

test("JSON has the stored status, and says that it is outdated", async () => {
  const { clusters } = JSON.parse((await api.plugin("status", "-o=json")).printed);
  expect(clusters).toMatchObject([{ status: cluster("orders").status, outdated: expect.stringContaining("Lease") }]);
});

test("a clock that is ahead causes no false alarm", async () => {
  api.whileWaiting = () => void api.objects["leases"]?.splice(0, 1, leaseRenewedAt(now - 98_000));
  expect(await whyCode()).toBe(0);
});

test("the operator of other namespaces does not count", async () => {
  editDeployment("--watch-namespaces=", "--watch-namespaces=shops,other");
  expect(await whyCode()).toBe(0);
});

test.each([
  [0, 3],
  [1, 0],
])("without access to the Lease, %i ready operators give the exit code %i", async (readyReplicas, code) => {
  forbid(/leases/);
  const conditions = [{ type: "Available", lastTransitionTime: "2026-01-01T11:58:00Z" }];
  api.objects["deployments"] = [{ ...operatorDeployment, status: { readyReplicas, conditions } }];
  expect(await whyCode()).toBe(code);
});

test.each([
  [50, 3, 3],
  [5, 3, 0],
  [50, 2, 0],
])(
  "a pod that is unready for %i s beside a status with %i ready gives the exit code %i",
  async (seconds, readyMembers, code) => {
    forbid(/deployments/);
    api.objects["jetclusters"] = [cluster("orders", { readyMembers })];
    api.objects["pods"] = [podUnreadySince(now - seconds * 1_000)];
    expect(await whyCode()).toBe(code);
    if (code === 3) expect((await api.plugin("status", "orders")).printed).not.toContain("3 of 3");
  },
);

test("a user who may read only JetClusters gets the status as it is", async () => {
  forbid(/deployments|pods/);
  expect(await whyCode()).toBe(0);
});

test.each([
  [["a"], /Skipped.*replicas to 2/],
  [["a", "a"], /Skipped.*second node/],
  [["a", "b"], /Passed/],
])("check judges operators on the nodes %j", async (nodes, result) => {
  editDeployment('"replicas":2', `"replicas":${nodes.length}`);
  api.objects["leases"] = [leaseRenewedAt(now)];
  const status = { conditions: [{ type: "Ready", status: "True" }] };
  api.objects["pods"] = nodes.map((nodeName) => ({
    metadata: operatorDeployment.metadata,
    spec: { nodeName },
    status,
  }));
  const { printed } = await api.plugin("check", "orders", "--skip=network");
  expect(/^operator\t.*/m.exec(printed)?.[0]).toMatch(result);
});

test("check fails for an outage of the only operator", async () => {
  expect((await api.plugin("check", "orders", "--skip=network")).printed).toMatch(/^operator\tFailed/m);
});

test("a new leader that has not reported a dead node yet gives no all-clear", async () => {
  const pod = podUnreadySince(now - 5_000);
  const conditions = [...pod.status.conditions, { type: "ContainersReady", status: "True" }];
  api.objects["leases"] = [leaseRenewedAt(now)];
  api.objects["pods"] = [{ ...pod, status: { phase: "Running", conditions } }];
  expect(await api.plugin("why", "orders")).toMatchObject({
    code: 3,
    printed: expect.stringMatching(/outdated.*orders-1/),
  });
});
