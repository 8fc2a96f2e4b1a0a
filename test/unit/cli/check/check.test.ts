import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import type { V1Pod } from "@kubernetes/client-node";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { assessPings, pingScript } from "../../../../src/cli/check/check-pings.ts";
import { checkClusterItem, clusterItems, type Finding } from "../../../../src/cli/check/checklist.ts";
import { probeScript } from "../../../../src/cli/check/probe-pod.ts";
import { run } from "../../../cluster/run.ts";
import { read } from "../../docs/pages.ts";
import { cluster, condition } from "../cluster-fixture.ts";
import { type ApiServer, apiServer, sendError } from "../fake-api-server.ts";
import { jetJob, since } from "../jetjob/job-fixture.ts";

const [clusterSpec, jobSpec] = parseAllDocuments(read("examples/production.yaml")).map((each) => each.toJS().spec);
const healthy = Object.values(clusterItems).flatMap(({ conditions }) =>
  conditions.map((type) => condition(type, "True", type)),
);
const labels = { "jet-operator.io/cluster": "payments" };
const metadata = (name: string) => ({ name, namespace: "shop", resourceVersion: "1", uid: name, labels });
const policy = (name: string, spec: object) => ({ metadata: metadata(name), spec: { podSelector: {}, ...spec } });
const member = (...sidecars: readonly object[]) => ({
  metadata: metadata("payments-0"),
  spec: {
    serviceAccountName: "payments",
    containers: [...sidecars, { image: "engine", ports: [{ containerPort: 5_701 }] }],
  },
  status: { podIP: "10.0.0.1", conditions: [{ type: "Ready", status: "True" }] },
});

let api: ApiServer;
let probe: V1Pod | undefined;
beforeAll(async () => {
  api = await apiServer();
});
beforeEach(() => {
  api.instead = () => false;
  api.objects["pods"] = [member()];
  api.objects["namespaces"] = ["shop", "other"].map((name) => ({ metadata: metadata(name) }));
  api.objects["jetjobs"] = [jetJob("settlement", {}, jobSpec)];
});
afterAll(() => api.stop());

interface Situation {
  readonly spec?: object;
  readonly status?: object;
  readonly outcome?: string;
  readonly state?: object;
  readonly policies?: readonly ReturnType<typeof policy>[];
}

/** Checks the production example with these changes. Returns the items that did not pass. */
async function check(
  { spec, status, outcome = "blocked", state, policies = [] }: Situation,
  ...flags: readonly string[]
) {
  const backupInBucket = { copiedSince: since, location: "s3://backups" };
  api.objects["jetclusters"] = [
    cluster("payments", { conditions: healthy, backupInBucket, ...status }, { ...clusterSpec, ...spec }),
  ];
  api.objects["networkpolicies"] = [policy("payments", { ingress: [{}] }), ...policies];
  api.whileWaiting = () => {
    const containerStatuses = [
      { name: "probe", state: state ?? { terminated: { exitCode: 0, message: `0 ${outcome}\n` } } },
    ];
    probe = Object.assign(api.objects["pods"]!.at(-1)!, { status: { containerStatuses } }) as V1Pod;
  };
  const { code, printed } = await api.plugin("check", "payments", "-o=json", "--timeout=2s", "--skip=image", ...flags);
  const items: (Finding & { item: string })[] = JSON.parse(printed).items;
  const open = items.filter(({ result }) => result === "Failed" || result === "Unknown");
  expect(code).toBe(open.length === 0 ? 0 : 3);
  expect(api.objects["pods"]?.filter((pod) => pod.metadata.name.includes("check"))).toEqual([]);
  return open.map(({ item, result, message }) => `${item} ${result}: ${message}`);
}

const clients = (...list: readonly object[]) => ({ network: { clients: list } });
const noEgress = policy("no-egress", { policyTypes: ["Egress"] });
const allowAll = policy("allow-all", { ingress: [{}] });

test("the production example passes, and the manual lists the same items", async () => {
  expect(await check({})).toEqual([]);
  const documented = [...read("docs/reference/kubectl-jet.md").matchAll(/^\| `(\w+)` \|/gm)].map(([, item]) => item);
  expect(documented).toEqual([
    "network",
    "tls",
    "encryption",
    "pings",
    ...Object.keys(clusterItems),
    "image",
    "jetjobs",
    "operator",
  ]);
});

test.each<[RegExp, Situation]>([
  [/^network Failed.*payments-0.*The network plugin does not enforce/, { outcome: "answered" }],
  [/^network Failed.*NetworkPolicy allow-all/, { outcome: "answered", policies: [allowAll] }],
  [/^network Failed.*10.0.0.0\/8/, { outcome: "answered", spec: clients({ ipBlock: { cidr: "10.0.0.0/8" } }) }],
  [/^network Failed.*spec.network.policy/, { outcome: "answered", spec: { network: { policy: "None" } } }],
  [/^network Failed.*clients\[0\]/, { spec: clients({ namespaceSelector: {} }) }],
  [
    /^network Unknown.*--from-namespace/,
    { spec: clients({ podSelector: { matchExpressions: [{ key: "a", operator: "DoesNotExist" }] } }) },
  ],
  [/^network Unknown.*no-egress/, { policies: [noEgress, allowAll] }],
  [/^network Unknown.*payments-0/, { outcome: "connected" }],
  [/^network Unknown.*no answer/, { outcome: "" }],
  [/^network Unknown.*ErrImagePull/, { state: { waiting: { reason: "ErrImagePull" } } }],
  [/^tls Failed/, { status: { conditions: [...healthy, condition("TlsInEffect", "False", "TlsChanging")] } }],
  [
    /^encryption Unknown.*backup create/,
    { spec: { losslessRestart: { archive: { encryption: { keySecretRef: { name: "keys", key: "key-1" } } } } } },
  ],
  [/^members Failed.*2 of 3 members/, { status: { readyMembers: 2 } }],
  [/^members Failed.*spec.replicas is 1/, { spec: { replicas: 1 } }],
  [
    /^members Failed: DiscardMergePolicy.*map.orders.backup-count is 1/,
    {
      spec: { config: { hazelcast: { map: { orders: { "merge-policy": { "class-name": "DiscardMergePolicy" } } } } } },
    },
  ],
  [/^zones Failed.*zoneAware/, { spec: { zoneAware: false } }],
  [
    /^resources Failed.*1G .*1Gi.*cpu/,
    { spec: { resources: { requests: { memory: "1G" }, limits: { memory: "1Gi" } } } },
  ],
  [/^stop Failed.*graceful/, { spec: { deletion: { graceful: false } } }],
  [/^backups Failed.*schedule.*backup.to/, { spec: { backup: { schedule: "Never" } } }],
  [
    /^jobs Failed: JobsUnprotected/,
    { status: { conditions: [condition("JobsProtected", "False", "JobsUnprotected"), ...healthy] } },
  ],
])("reports only %s", async (expected, situation) => {
  expect(await check(situation)).toEqual([expect.stringMatching(expected)]);
});

test("passes behind a mesh proxy, in a namespace without egress, and with a failing item skipped", async () => {
  expect(await check({ policies: [noEgress] })).toEqual([]);
  expect(await check({ spec: { zoneAware: false } }, "--skip=zones,jobs", "--skip=network")).toEqual([]);
  api.objects["pods"] = [member({ name: "linkerd-proxy" })];
  expect(await check({ outcome: "connected" })).toEqual([]);
  expect(probe?.spec?.containers[0]?.image).toBe("engine");
});

test("the pod never has the identity of a client or a member", async () => {
  const podMetadata = { labels: { team: "a" } };
  await check({ spec: { podMetadata } });
  expect(probe?.metadata?.labels).toEqual({ team: "a", "app.kubernetes.io/managed-by": "kubectl-jet" });
  await check({ spec: { podMetadata, ...clients({ podSelector: { matchLabels: { team: "a" } } }) } });
  expect(probe?.metadata?.labels).not.toHaveProperty("team");
  expect(probe?.spec).not.toHaveProperty("serviceAccountName");
  expect(await check({ spec: clients({ podSelector: {} }) }, "--from-namespace=other")).toEqual([]);
  expect(probe?.metadata?.namespace).toBe("other");
});

test("does not recommend pings", async () => {
  expect(await check({}, "--skip=network")).toEqual([]);
  expect((await api.plugin("check", "payments", "--skip=network")).printed).not.toContain("Ping");
});

test("states the price of pings, and does not pass members that lack the detector", async () => {
  api.objects["pods"] = [member(), member()];
  expect(await check({ spec: { network: { failureDetection: "Ping" } } }, "--skip=network")).toEqual([
    expect.stringMatching(/^pings Unknown.*payments-0 has not been replaced.*undo acknowledged writes.*can be rebuilt/),
  ]);
});

test("a ping must be refused, because only a proxy accepts it", async () => {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const command = ["bash", "-c", pingScript, String((server.address() as AddressInfo).port), "127.0.0.1"];
  const assess = (output: string) => assessPings([{ route: "from a to b", outcome: output.trim() }]);
  const accepted = await run(command).finally(() => server.close());
  expect(assess(accepted)).toEqual({ result: "Failed", message: expect.stringMatching(/mesh.*ambient/) });
  expect(assess("blocked").message).toMatch(/pauses for 10 s.*security groups/);
  expect([await run(command), "blocked", ""].map((output) => assess(output).result)).toEqual([
    "Passed",
    "Failed",
    "Unknown",
  ]);
});

test("does not trust an outdated status", async () => {
  expect(await check({ status: { observedGeneration: 2 } })).toHaveLength(Object.keys(clusterItems).length + 1);
});

test("checks the other items without the permission to create pods", async () => {
  api.objects["jetjobs"] = [
    jetJob("settlement", {}, { cluster: "payments", deletionPolicy: "Cancel" }),
    jetJob("of-another-cluster"),
  ];
  api.instead = ({ method }, response) => {
    if (method === "POST") sendError(response, 403, "Forbidden", "pods is forbidden");
    return method === "POST";
  };
  expect(await check({})).toEqual([
    expect.stringMatching(/^network Unknown.*pods is forbidden/),
    expect.stringMatching(/^jetjobs Failed.*settlement.*deletionPolicy is Cancel. Remove that field.$/),
  ]);
});

test("the script tells an answer from a proxy's refusal and from a closed port", async () => {
  const outcomes = ["HTTP/1.1 200 OK\r\n", "HTTP/1.1 403 Forbidden\r\n", undefined].map(async (reply) => {
    const server = createServer((socket) => socket.on("error", () => {}).once("data", () => socket.end(reply ?? "")));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    if (reply === undefined) server.close();
    else onTestFinished(() => void server.close());
    return run(["bash", "-c", probeScript, String(port), "127.0.0.1"]);
  });
  expect(await Promise.all(outcomes)).toEqual(["0 answered\n", "0 connected\n", "0 blocked\n"]);
});

test("does not repeat a warning that the quoted condition has", () => {
  const spec = { ...clusterSpec, restoreFrom: { name: "backup-7", s3: { bucket: "backups" } } };
  const backups = (notices: { code: string }[]) => {
    const conditions = [condition("BackedUp", "False", "StateNotKept", "Its message.")];
    const status = { conditions, notices, backupInBucket: { copiedSince: since, location: "s3://backups" } };
    return checkClusterItem(cluster("payments", status, spec), clusterItems.backups).message;
  };
  expect(backups([{ code: "OtherRestoreSource" }])).toBe("Its message.");
  expect(backups([])).toMatch(/^Its message. Warning.*backup-7/);
});

test("warns if restoreFrom would not return the newest backup, and still passes", () => {
  const status = { conditions: healthy, backupInBucket: { copiedSince: since, location: "s3://backups" } };
  const backup = { schedule: "@daily", to: { s3: { bucket: "backups", prefix: "new" } } };
  const backups = (prefix: string, name = "latest") =>
    checkClusterItem(
      cluster("payments", status, { ...clusterSpec, backup, restoreFrom: { name, s3: { bucket: "backups", prefix } } }),
      clusterItems.backups,
    );
  expect(backups("new")).toEqual({ result: "Passed", message: clusterItems.backups.passed });
  expect(backups("old")).toEqual({
    result: "Passed",
    message: expect.stringMatching(/Warning.*backups\/old.*backups\/new/),
  });
  expect(backups("new", "backup-7")).toEqual({
    result: "Passed",
    message: expect.stringMatching(
      /Warning.*backup-7.*give spec.restoreFrom the location of spec.backup.to and no name/,
    ),
  });
});
