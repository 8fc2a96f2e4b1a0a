import { afterAll, beforeAll, expect, test } from "vitest";
import { fieldManager, finalizer, label } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { chart, helm } from "../../cluster/helm.ts";
import { CommandFailed, until } from "../../cluster/run.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

let server: TestApiServer;

beforeAll(async () => {
  server = await startTestApiServer({ controllers: ["garbage-collector-controller", "namespace-controller"] });
  const image = "--set=image.repository=registry.example.com/jet-operator";
  await helm(["install", "jets", chart, image, "--namespace=jet-operator", "--create-namespace"], server.kubeconfig);
});
afterAll(() => server?.stop());

async function create(name: string, finalizers: readonly string[]): Promise<void> {
  const metadata = { name, finalizers };
  const cluster = { apiVersion: "jet-operator.io/v1beta1", kind: "JetCluster", metadata, spec: {} };
  await server.kubectl(["create", "-f", "-"], JSON.stringify(cluster));
}

/**
 * Deletes a JetCluster as a dry run.
 * @returns the API server's rejection message, or undefined if the deletion is allowed.
 */
async function tryDelete(name: string, cascade: "foreground" | "background"): Promise<string | undefined> {
  try {
    await server.kubectl(["delete", "jetcluster", name, "--dry-run=server", "--wait=false", `--cascade=${cascade}`]);
    return undefined;
  } catch (error) {
    return error instanceof CommandFailed ? error.output : String(error);
  }
}

test("rejects foreground deletion of a JetCluster that must be saved first, because it would stop all members at once", async () => {
  await create("lossless", [finalizer]);
  await create("other", []);
  // The API server takes a moment to enforce a new policy.
  const rejection = await until("the policy to count", () => tryDelete("lossless", "foreground"), {
    timeoutMillis: 120_000,
  });
  expect(rejection).toContain("--cascade=background");
  expect(await tryDelete("lossless", "background")).toBeUndefined();
  expect(await tryDelete("other", "foreground")).toBeUndefined();
});

test("admits it as soon as spec.deletion.graceful is false, while the finalizer is still there", async () => {
  await server.kubectl(["patch", "jet/lossless", "--type=merge", '-p={"spec":{"deletion":{"graceful":false}}}']);
  expect(await tryDelete("lossless", "foreground")).toBeUndefined();
});

async function createStatefulSet(
  name: string,
  labels: Readonly<Record<string, string>>,
  metadata: object = {},
): Promise<void> {
  const template = { metadata: { labels }, spec: { containers: [{ name: "engine", image: "none" }] } };
  const spec = { replicas: 3, serviceName: name, selector: { matchLabels: labels }, template };
  await server.kubectl(
    ["create", "-f", "-"],
    JSON.stringify({ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name, ...metadata }, spec }),
  );
}

const run = (...words: string[]) => server.kubectl(words).then(() => "allowed", String);

test("rejects scaling down or restarting the members' StatefulSet, except for the operator or with the override", async () => {
  await createStatefulSet("orders", { [label.cluster]: "orders" });
  await createStatefulSet("database", { app: "database" });
  const patch = (replicas: number, ...more: string[]) =>
    run(
      "patch",
      "sts/orders",
      "--type=json",
      `--patch=[{"op":"add","path":"/spec/replicas","value":${replicas}}]`,
      ...more,
    );
  await expect
    .poll(() => patch(0, "--dry-run=server"), { timeout: 60_000 })
    .toContain("kubectl jet stop orders -n default");
  expect(await run("scale", "sts/orders", "--replicas=0")).toContain("kubectl jet stop orders");
  expect(await run("scale", "sts/orders", "--replicas=2", "--current-replicas=3")).toContain(
    "kubectl scale jetcluster orders",
  );
  expect(await run("rollout", "restart", "sts/orders")).toContain("kubectl jet restart orders -n default");

  expect(await run("annotate", "sts/orders", "team=shop")).toBe("allowed");
  expect(await patch(2, `--field-manager=${fieldManager}`)).toBe("allowed");
  expect(await run("patch", "sts/orders", "--field-manager=accept-data-loss", '--patch={"spec":{"replicas":0}}')).toBe(
    "allowed",
  );
  expect(await run("scale", "sts/orders", "--replicas=3")).toBe("allowed");
  expect(await run("scale", "sts/database", "--replicas=0")).toBe("allowed");
  expect(await run("rollout", "restart", "sts/database")).toBe("allowed");
});

/** The JetCluster has a finalizer, so that deleting the namespace reaches the StatefulSet before the garbage collector does. */
async function createMembers(namespace: string): Promise<void> {
  const type = { apiVersion: "jet-operator.io/v1beta1", kind: "JetCluster" };
  const cluster = { ...type, metadata: { name: "stock", namespace, finalizers: [finalizer] }, spec: {} };
  await server.kubectl(["create", "namespace", namespace]);
  const uid = await server.kubectl(["create", "-f", "-", "-o=jsonpath={.metadata.uid}"], JSON.stringify(cluster));
  const ownerReferences = [{ ...type, name: "stock", uid: uid.trim(), controller: true }];
  await createStatefulSet("stock", { [label.cluster]: "stock" }, { namespace, ownerReferences });
}

test("rejects deleting the StatefulSet with its members, except with the override", async () => {
  await createMembers("shop");
  await createStatefulSet("database", { app: "database" }, { namespace: "shop" });
  const remove = (...words: string[]) => run("delete", "-n=shop", "--dry-run=server", "--wait=false", ...words);
  await expect.poll(() => remove("sts/stock"), { timeout: 60_000 }).toContain("kubectl jet restart stock -n shop");
  expect(await remove("sts/stock", "--cascade=foreground")).toContain("--cascade=orphan");
  expect(await run("delete", "--raw=/apis/apps/v1/namespaces/shop/statefulsets?dryRun=All")).toContain(
    "--cascade=orphan",
  );

  expect(await remove("sts/stock", "--cascade=orphan")).toBe("allowed");
  expect(await remove("sts/database")).toBe("allowed");
  await run("annotate", "-n=shop", "sts/stock", "jet-operator.io/allow-deletion=true");
  expect(await remove("sts/stock")).toBe("allowed");
  const stopped = '--patch={"metadata":{"annotations":null},"spec":{"replicas":0}}';
  expect(await run("patch", "-n=shop", "sts/stock", `--field-manager=${fieldManager}`, stopped)).toBe("allowed");
  expect(await remove("sts/stock")).toBe("allowed");
});

test("lets Kubernetes delete the StatefulSet with its namespace or its JetCluster", async () => {
  await Promise.all([createMembers("closed"), createMembers("emptied")]);
  await server.kubectl(["delete", "namespace/closed", "--wait=false"]);
  await server.kubectl([
    "patch",
    "-n=emptied",
    "jetcluster/stock",
    "--type=merge",
    '--patch={"metadata":{"finalizers":null}}',
  ]);
  await server.kubectl(["delete", "-n=emptied", "jetcluster/stock"]);
  for (const namespace of ["closed", "emptied"])
    await expect
      .poll(() => run("get", "-n", namespace, "sts/stock"), { timeout: 90_000, interval: 1_000 })
      .toContain("NotFound");
});
