import { afterAll, beforeAll, expect, test } from "vitest";
import { finalizer } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { chart, helm } from "../../cluster/helm.ts";
import { CommandFailed, until } from "../../cluster/run.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

let server: TestApiServer;

beforeAll(async () => {
  server = await startTestApiServer();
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
