import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { chart, helm } from "../../cluster/helm.ts";
import { connect, type KubeApi } from "../../cluster/kube-watch.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

type Permission = readonly [verb: string, resource: string, namespace: string, name?: string];

const user = "system:serviceaccount:jet-operator";
let server: TestApiServer;
let api: KubeApi;

/** Installs the chart with the real Helm. No workload controllers run here, so no pod is created. */
async function install(release: string, values: string, ...more: string[]): Promise<void> {
  const args = ["--namespace=jet-operator", `--values=${join(chart, "ci", `${values}-values.yaml`)}`];
  // The prometheus-operator CRDs are not installed here.
  const without = "--set=podMonitor.enabled=false,prometheusRule.enabled=false";
  await helm(["install", release, chart, ...args, without, ...more], server.kubeconfig);
}

/** Queries the API server with a SubjectAccessReview for whether the ServiceAccount has the permission. */
async function isAllowed(account: string, [verb, resource, namespace, name = ""]: Permission): Promise<boolean> {
  const [plural = "", subresource = ""] = resource.split("/");
  const [kind = "", ...group] = plural.split(".");
  const review = {
    apiVersion: "authorization.k8s.io/v1",
    kind: "SubjectAccessReview",
    spec: {
      user: `${user}:${account}`,
      groups: ["system:serviceaccounts", "system:serviceaccounts:jet-operator", "system:authenticated"],
      resourceAttributes: { verb, group: group.join("."), resource: kind, subresource, namespace, name },
    },
  };
  const response = await api.request("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", review);
  return (response as { status: { allowed: boolean } }).status.allowed;
}

const permissionsOn = (resource: string, namespace: string, ...verbs: string[]): Permission[] =>
  verbs.map((verb) => [verb, resource, namespace]);

/** The permissions that the operator needs in a namespace that it manages. */
const requiredPermissions = (namespace: string): Permission[] => [
  ...permissionsOn("jetclusters.jet-operator.io", namespace, "list", "watch", "patch"),
  ...permissionsOn("jetclusters.jet-operator.io/status", namespace, "patch"),
  ...permissionsOn("jetclusters.jet-operator.io/finalizers", namespace, "update"),
  ...permissionsOn("jetjobs.jet-operator.io", namespace, "get", "list", "watch", "patch"),
  ...permissionsOn("jetjobs.jet-operator.io/status", namespace, "get", "patch"),
  ...permissionsOn("jetjobs.jet-operator.io/finalizers", namespace, "update"),
  ...permissionsOn("statefulsets.apps", namespace, "get", "list", "watch", "create", "patch"),
  ...[
    "services",
    "configmaps",
    "serviceaccounts",
    "poddisruptionbudgets.policy",
    "networkpolicies.networking.k8s.io",
  ].flatMap((resource) => permissionsOn(resource, namespace, "get", "list", "watch", "create", "patch")),
  ...permissionsOn("networkpolicies.networking.k8s.io", namespace, "delete"),
  ...permissionsOn("configmaps", namespace, "delete"),
  ...permissionsOn("pods", namespace, "list", "watch", "patch", "delete"),
  ...permissionsOn("persistentvolumeclaims", namespace, "list", "watch", "create", "patch"),
  ...permissionsOn("jobs.batch", namespace, "get", "list", "watch", "create", "delete"),
  ...permissionsOn("cronjobs.batch", namespace, "get", "list", "watch", "create", "patch", "delete"),
  ...permissionsOn("events", namespace, "list", "create", "patch"),
  ...permissionsOn("limitranges", namespace, "list"),
  ...permissionsOn("resourcequotas", namespace, "list"),
  ["get", "namespaces", namespace, namespace],
];

/** Permissions that would be dangerous in the wrong hands, in any namespace. */
const dangerousPermissions = (namespace: string): Permission[] => [
  ...permissionsOn("secrets", namespace, "get", "list", "watch", "patch", "deletecollection"),
  ...permissionsOn("pods/exec", namespace, "create", "get"),
  ...permissionsOn("pods/portforward", namespace, "create"),
  ...permissionsOn("pods/ephemeralcontainers", namespace, "patch", "update"),
  ...permissionsOn("pods/eviction", namespace, "create"),
  ...permissionsOn("pods", namespace, "create", "update", "deletecollection"),
  ...permissionsOn("statefulsets.apps", namespace, "delete", "deletecollection", "update"),
  ...permissionsOn("persistentvolumeclaims", namespace, "deletecollection", "update"),
  ...permissionsOn("jetclusters.jet-operator.io", namespace, "create", "delete", "deletecollection", "update"),
  ...permissionsOn("jetclusters.jet-operator.io/scale", namespace, "patch", "update"),
  ...permissionsOn("jetjobs.jet-operator.io", namespace, "create", "delete", "deletecollection", "update"),
  ...permissionsOn("serviceaccounts/token", namespace, "create"),
  ...permissionsOn("serviceaccounts", namespace, "impersonate", "delete"),
  ...permissionsOn("roles.rbac.authorization.k8s.io", namespace, "create", "patch", "bind", "escalate"),
  ...permissionsOn("deployments.apps", namespace, "create", "patch", "get"),
  ...permissionsOn("jobs.batch", namespace, "patch", "update", "deletecollection"),
  ...permissionsOn("cronjobs.batch", namespace, "update", "deletecollection"),
  ...permissionsOn("events", namespace, "get", "watch", "update", "delete"),
  ...permissionsOn("configmaps", namespace, "deletecollection"),
  ...permissionsOn("services", namespace, "delete", "deletecollection"),
  ...permissionsOn("customresourcedefinitions.apiextensions.k8s.io", "", "get", "create", "patch", "delete"),
  ...permissionsOn("clusterroles.rbac.authorization.k8s.io", "", "create", "bind", "escalate"),
  ...permissionsOn("nodes", "", "get", "list", "patch"),
  ...permissionsOn("persistentvolumes", "", "get", "delete"),
  ...permissionsOn("namespaces", "", "list", "watch", "patch", "delete"),
];

const lease = "leases.coordination.k8s.io";

beforeAll(async () => {
  server = await startTestApiServer({
    controllers: ["clusterrole-aggregation-controller"],
    extraArguments: ["--enable-admission-plugins=OwnerReferencesPermissionEnforcement"],
  });
  api = connect(server.kubeconfig);
  for (const namespace of ["jet-operator", "shop", "bank", "other"]) {
    await server.kubectl(["create", "namespace", namespace]);
  }
  await install("jet-operator", "cluster-wide");
  await install("named", "everything");
});

afterAll(() => server?.stop());

async function findMismatches(account: string, list: readonly Permission[], allowed: boolean): Promise<string[]> {
  const wrong: string[] = [];
  for (const permission of list)
    if ((await isAllowed(account, permission)) !== allowed) wrong.push(permission.join(" "));
  return wrong;
}

describe("an operator for all namespaces", () => {
  test("has the required permissions in any namespace", async () => {
    expect(await findMismatches("jet-operator", requiredPermissions("other"), true)).toEqual([]);
  });

  test("has no dangerous permissions", async () => {
    expect(await findMismatches("jet-operator", dangerousPermissions("other"), false)).toEqual([]);
  });

  test("may delete PVCs only if the chart values allow it", async () => {
    const deletion = permissionsOn("persistentvolumeclaims", "shop", "delete");
    expect(await findMismatches("jet-operator", deletion, false)).toEqual([]);
    expect(await findMismatches("jets-operator", deletion, true)).toEqual([]);
  });

  test("may hold its own Lease but not modify any other", async () => {
    const own: Permission[] = [
      ["create", lease, "jet-operator"],
      ["get", lease, "jet-operator", "jet-operator"],
      ["update", lease, "jet-operator", "jet-operator"],
    ];
    expect(await findMismatches("jet-operator", own, true)).toEqual([]);
    const others: Permission[] = [
      ["update", lease, "jet-operator", "another-lease"],
      ["delete", lease, "jet-operator", "jet-operator"],
      ["create", lease, "kube-system"],
      ["update", lease, "kube-system", "kube-scheduler"],
    ];
    expect(await findMismatches("jet-operator", others, false)).toEqual([]);
  });
});

describe("an operator for named namespaces", () => {
  test.each(["shop", "bank"])("has the required permissions in %s", async (namespace) => {
    expect(await findMismatches("jets-operator", requiredPermissions(namespace), true)).toEqual([]);
  });

  test("has no dangerous permissions in those namespaces", async () => {
    expect(await findMismatches("jets-operator", dangerousPermissions("shop"), false)).toEqual([]);
  });

  test("has no permissions in other namespaces, not even to read", async () => {
    expect(await findMismatches("jets-operator", requiredPermissions("other"), false)).toEqual([]);
    expect(await findMismatches("jets-operator", requiredPermissions(""), false)).toEqual([]);
  });
});

test.each([
  ["nodes", ["get nodes "]],
  ["externalAccess", ["delete services shop"]],
])("rbac.%s adds %j and no other denied permission", async (value, added) => {
  const name = value.toLowerCase();
  await install(name, "cluster-wide", `--set=fullnameOverride=${name},rbac.${value}=true`);
  expect(await findMismatches(name, dangerousPermissions("shop"), false)).toEqual(added);
});

describe("the operator's access to Secrets", () => {
  const ownLabels = { "app.kubernetes.io/managed-by": "jet-operator", "jet-operator.io/cluster": "orders" };
  const secret = (name: string, fields: object = {}, metadata: object = {}) => ({
    apiVersion: "v1",
    kind: "Secret",
    type: "jet-operator.io/tls",
    metadata: { name, namespace: "other", labels: ownLabels, ...metadata },
    ...fields,
  });
  const collection = "/api/v1/namespaces/other/secrets";
  const asOperator = `--as=${user}:jet-operator`;
  const send = (verb: "create" | "replace", body: ReturnType<typeof secret>) => {
    const path = verb === "create" ? collection : `${collection}/${body.metadata.name}`;
    return server.kubectl([verb, `--raw=${path}`, "-f", "-", asOperator], JSON.stringify(body));
  };
  const remove = (name: string) => server.kubectl(["delete", `--raw=${collection}/${name}`, asOperator]);
  const refusal = "may write only its own Secrets";

  beforeAll(async () => {
    await api.request("POST", collection, secret("database-tls", { type: "Opaque", stringData: { password: "p" } }));
    // A new policy takes a moment to apply.
    const isRefused = () =>
      send("create", secret(`probe-${Date.now()}`)).then(
        () => false,
        (error) => String(error).includes(refusal),
      );
    await vi.waitUntil(isRefused, { timeout: 60_000, interval: 500 });
  });

  test("covers its own Secrets, but does not move one to another cluster", async () => {
    await send("create", secret("orders-member-tls"));
    await send("replace", secret("orders-member-tls", { stringData: { "tls.crt": "new" } }));
    const labels = { ...ownLabels, "jet-operator.io/cluster": "stock" };
    await expect(send("replace", secret("orders-member-tls", {}, { labels }))).rejects.toThrow("another JetCluster");
    await remove("orders-member-tls");
  });

  test.each([
    [
      "a ServiceAccount's token",
      secret(
        "token-tls",
        { type: "kubernetes.io/service-account-token" },
        { annotations: { "kubernetes.io/service-account.name": "default" } },
      ),
    ],
    ["another type", secret("opaque-tls", { type: "Opaque" })],
    ["another name", secret("password")],
    ["no label", secret("unlabeled-tls", {}, { labels: {} })],
  ])("does not cover a new Secret with %s", async (_, body) => {
    await expect(send("create", body)).rejects.toThrow(refusal);
  });

  test("does not cover a user's Secret, even if it has the operator's labels", async () => {
    await expect(send("replace", secret("database-tls", { type: "Opaque" }))).rejects.toThrow(refusal);
    await expect(send("replace", secret("database-tls"))).rejects.toThrow("immutable");
    await expect(remove("database-tls")).rejects.toThrow(refusal);
    expect(await api.request("GET", `${collection}/database-tls`)).toMatchObject({ data: { password: btoa("p") } });
  });

  test("is as narrow after the ServiceAccount was moved, and in the operator's own namespace", async () => {
    await server.kubectl([
      "create",
      "clusterrolebinding",
      "moved",
      "--clusterrole=jet-operator",
      "--serviceaccount=bank:moved",
    ]);
    const createAs = (account: string, namespace: string) =>
      server.kubectl(["create", "secret", "generic", "any", "-n", namespace, `--as=system:serviceaccount:${account}`]);
    await expect.poll(() => createAs("bank:moved", "other").catch(String), { timeout: 10_000 }).toContain(refusal);
    await expect(createAs("jet-operator:jets-operator", "jet-operator")).rejects.toThrow(refusal);
  });

  test("leaves the Secrets of other ServiceAccounts alone, also of an administrator's", async () => {
    const run = (line: string) => server.kubectl([...line.split(" "), "-n", "other"]);
    await run("create role writer --verb=create --resource=secrets");
    await run("create rolebinding writer --role=writer --serviceaccount=other:writer");
    await run("create rolebinding owner --clusterrole=cluster-admin --serviceaccount=other:owner");
    for (const name of ["writer", "owner"]) {
      const create = () =>
        run(`create secret generic of-${name} --as=system:serviceaccount:other:${name}`).catch(String);
      await expect.poll(create, { timeout: 10_000 }).toContain("created");
    }
  });

  test("includes reading only the root key", async () => {
    const reads = (...names: string[]) => names.map((name): Permission => ["get", "secrets", "jet-operator", name]);
    expect(await findMismatches("jet-operator", reads("jet-operator-root-tls"), true)).toEqual([]);
    expect(await findMismatches("jet-operator", reads("orders-member-tls", "jets-root-tls"), false)).toEqual([]);
  });

  test.each(["rbac.tls", "admissionPolicy.create"])("does not exist without %s", async (value) => {
    const name = `no-${value.replace(".", "-").toLowerCase()}`;
    await install(name, "cluster-wide", `--set=fullnameOverride=${name},${value}=false`);
    const writes = ["shop", "jet-operator"].flatMap((each) =>
      permissionsOn("secrets", each, "create", "update", "delete"),
    );
    expect(
      await findMismatches(name, [...writes, ["get", "secrets", "jet-operator", `${name}-root-tls`]], false),
    ).toEqual([]);
  });
});

test("the default values let the operator change the owner of a JetJob's ledger, as OpenShift checks it", async () => {
  await install("no-owners", "cluster-wide", "--set=fullnameOverride=no-owners,rbac.configMapOwners=false");
  await server.kubectl(["create", "configmap", "fraud-job-ledger", "-n", "shop"]);
  const owner = { apiVersion: "jet-operator.io/v1beta1", kind: "JetJob", name: "fraud", uid: "1" };
  const patch = JSON.stringify({ metadata: { ownerReferences: [{ ...owner, blockOwnerDeletion: true }] } });
  const setOwner = (account: string) =>
    server.kubectl(["patch", "configmap/fraud-job-ledger", "-n", "shop", `-p=${patch}`, `--as=${user}:${account}`]);
  await expect(setOwner("no-owners")).rejects.toThrow("cannot set an ownerRef");
  // The admission plugin finds the owner's resource through discovery, which it refreshes periodically.
  await expect.poll(() => setOwner("jet-operator"), { timeout: 60_000 }).toContain("patched");
});

test("the view role reads both kinds, the edit role changes them, and neither writes the status", async () => {
  for (const role of ["view", "edit"]) {
    await server.kubectl([
      "create",
      "rolebinding",
      role,
      "--namespace=shop",
      `--clusterrole=${role}`,
      `--serviceaccount=jet-operator:${role}er`,
    ]);
  }
  const clusters = "jetclusters.jet-operator.io";
  const kinds = [clusters, "jetjobs.jet-operator.io"];
  const readPermissions = kinds.flatMap((kind) => permissionsOn(kind, "shop", "get", "list", "watch"));
  const writePermissions = [
    ...kinds.flatMap((kind) => permissionsOn(kind, "shop", "create", "update", "patch", "delete")),
    ...permissionsOn(`${clusters}/scale`, "shop", "update", "patch"),
  ];
  // The controller that aggregates the chart's rules into the built-in roles takes some time.
  await expect.poll(() => findMismatches("editer", writePermissions, true), { timeout: 60_000 }).toEqual([]);
  await expect.poll(() => findMismatches("viewer", readPermissions, true), { timeout: 60_000 }).toEqual([]);
  expect(await findMismatches("viewer", writePermissions, false)).toEqual([]);
  expect(
    await findMismatches(
      "editer",
      kinds.flatMap((kind) => permissionsOn(`${kind}/status`, "shop", "update", "patch")),
      false,
    ),
  ).toEqual([]);
});
