import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { KubeConfig } from "@kubernetes/client-node";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { createKubeClient, type KubeClient } from "../../../src/kube/client/client.ts";
import { TransportError, UnauthorizedError } from "../../../src/kube/errors.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { until } from "../../cluster/run.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

let server: TestApiServer;
let client: KubeClient;
let tokenFile: string;
let caFile: string;

/** Sets up the ServiceAccount files as the kubelet mounts them, and the environment variables of a pod. */
beforeAll(async () => {
  server = await startTestApiServer({ controllers: ["serviceaccount-controller", "serviceaccount-token-controller"] });
  const mount = join(server.directory, "pod/var/run/secrets/kubernetes.io/serviceaccount");
  mkdirSync(mount, { recursive: true });
  tokenFile = join(mount, "token");
  caFile = join(mount, "ca.crt");
  cpSync(server.caFile, caFile);
  await server.kubectl(["create", "serviceaccount", "operator"]);
  await server.kubectl(["create", "role", "reader", "--verb=list", "--resource=configmaps"]);
  const binding = ["create", "rolebinding", "reader", "--role=reader", "--serviceaccount=default:operator"];
  await server.kubectl(binding);
  for (const secret of ["first", "second"]) await server.kubectl(["create", "secret", "generic", secret]);
  writeFileSync(tokenFile, await createBoundToken("first"));
  const { hostname, port } = new URL(server.url);
  vi.stubEnv("KUBERNETES_SERVICE_HOST", hostname);
  vi.stubEnv("KUBERNETES_SERVICE_PORT", port);
  const config = new KubeConfig();
  config.loadFromCluster(join(server.directory, "pod"));
  client = createKubeClient({ config, userAgent: "test" });
});
afterAll(async () => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
  await server?.stop();
});

/** Creates a token that becomes invalid when the Secret is deleted. */
const createBoundToken = (secret: string) =>
  server.kubectl(["create", "token", "operator", "--bound-object-kind=Secret", `--bound-object-name=${secret}`]);
const read = () => client.list(resources.configMaps, { namespace: "default" });
/** Requests within the same second share the cached credentials. */
const waitOneSecond = () => new Promise((resolve) => setTimeout(resolve, 1_001));

test("an in-cluster client keeps working when the kubelet rotates the token and CA files", async () => {
  await read();
  const second = await createBoundToken("second");
  writeFileSync(tokenFile, second);
  await server.kubectl(["delete", "secret", "first"]);
  // Confirm that the old token is now invalid, so that a later success must come from the new one. Like client-go,
  // client-node reads the token file again after a minute.
  const isUnauthorized = async () =>
    (await read().catch((error: unknown) => error)) instanceof UnauthorizedError || undefined;
  await until("the old token to be refused", isUnauthorized, { timeoutMillis: 45_000 });
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 61_000 });
  await waitOneSecond();
  await read();
  const caCertificate = readFileSync(caFile);
  // Write an unrelated CA certificate. If the client did not read the file again, it would still trust the server.
  writeFileSync(caFile, rootCertificates[0] ?? "");
  await waitOneSecond();
  await expect(read()).rejects.toThrow(TransportError);
  writeFileSync(caFile, caCertificate);
  await waitOneSecond();
  await read();
});
