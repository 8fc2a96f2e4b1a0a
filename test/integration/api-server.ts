import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CertificateAuthority, createCertificateAuthority } from "../cluster/authority.ts";
import { ensureBinaries } from "../cluster/binaries.ts";
import { binaryDirectory } from "../cluster/paths.ts";
import { run, until } from "../cluster/run.ts";
import { freePort } from "./free-port.ts";
import { type ManagedProcess, managedProcess } from "./managed-process.ts";

export interface ApiServerOptions {
  /**
   * The kube-controller-manager controllers to run, such as `statefulset-controller`. If there are none, no controller
   * manager is started.
   */
  readonly controllers?: readonly string[];
  readonly controllerArguments?: readonly string[];
  readonly extraArguments?: readonly string[];
}

/**
 * A real etcd and kube-apiserver for one test file. They listen on the loopback interface and have their own data
 * directory.
 */
export interface TestApiServer {
  readonly url: string;
  /** The path of a kubeconfig for a cluster administrator. */
  readonly kubeconfig: string;
  readonly directory: string;
  readonly caFile: string;
  /**
   * Writes a kubeconfig for a user with a client certificate and returns its path. RBAC grants the user nothing by
   * default.
   */
  kubeconfigFor(user: string, groups?: readonly string[]): Promise<string>;
  /**
   * Runs kubectl as an administrator.
   * @throws CommandFailed with the output of kubectl.
   */
  kubectl(args: readonly string[], input?: string): Promise<string>;
  stopApiServer(signal?: "SIGTERM" | "SIGKILL"): Promise<void>;
  /** Starts the API server and waits until it is ready. */
  startApiServer(): Promise<void>;
  restartApiServer(): Promise<void>;
  /** Restarts etcd. If the API server is running, waits until it is ready again. */
  restartEtcd(): Promise<void>;
  /** Starts another API server on the same etcd, as in a highly available control plane. */
  startSecondApiServer(): Promise<{ readonly kubeconfig: string; stop(): Promise<void> }>;
  /**
   * Freezes the API server. It keeps its connections open but does not respond, as if the network dropped all packets.
   */
  pauseApiServer(): void;
  resumeApiServer(): void;
  /** Stops all processes and removes their data. */
  stop(): Promise<void>;
}

interface ControlPlaneProcesses {
  readonly etcd: ManagedProcess;
  readonly apiServerAt: (url: string) => ManagedProcess;
  readonly apiServer: ManagedProcess;
  readonly controllerManager: ManagedProcess | undefined;
}

/**
 * Starts etcd, the API server and the requested controllers.
 * @throws Error with the last lines of the logs if they do not start.
 */
export async function startTestApiServer(options: ApiServerOptions = {}): Promise<TestApiServer> {
  await ensureBinaries(["kubernetes", "etcd"], (line) => console.log(line));
  const directory = mkdtempSync(join(tmpdir(), "jet-api-server-"));
  const ca = await createCertificates(join(directory, "pki"));
  const url = `https://127.0.0.1:${await freePort()}`;
  const kubeconfig = writeKubeconfig(directory, ca, "admin", url);
  const parts = await createProcesses(directory, ca, url, options);
  const server = createHarness(directory, ca, url, kubeconfig, parts);
  try {
    parts.etcd.start();
    await server.startApiServer();
    parts.controllerManager?.start();
    return server;
  } catch (error) {
    const logs = `etcd: ${parts.etcd.logTail()}\nkube-apiserver: ${parts.apiServer.logTail()}`;
    await server.stop();
    throw new Error(`the API server did not start\n${logs}`, { cause: error });
  }
}

async function createCertificates(directory: string): Promise<CertificateAuthority> {
  const ca = await createCertificateAuthority(directory);
  await ca.issue({ name: "apiserver", subject: "/CN=kube-apiserver", alternatives: ["IP:127.0.0.1"] });
  await ca.issue({ name: "admin", subject: "/O=system:masters/CN=admin" });
  await ca.issue({ name: "controller-manager", subject: "/CN=system:kube-controller-manager" });
  return ca;
}

function writeKubeconfig(directory: string, ca: CertificateAuthority, identity: string, url: string): string {
  const file = join(directory, `${identity}.kubeconfig`);
  writeFileSync(file, ca.kubeconfig(identity, url), { mode: 0o600 });
  return file;
}

async function createProcesses(
  directory: string,
  ca: CertificateAuthority,
  url: string,
  options: ApiServerOptions,
): Promise<ControlPlaneProcesses> {
  const logs = join(directory, "logs");
  mkdirSync(logs);
  const [client, peer] = [await freePort(), await freePort()].map((port) => `http://127.0.0.1:${port}`) as [
    string,
    string,
  ];
  const controllers = options.controllers ?? [];
  const apiServerAt = (at: string) =>
    managedProcess(
      [...apiServerArguments(ca, at, client, controllers.length > 0), ...(options.extraArguments ?? [])],
      join(logs, `kube-apiserver-${new URL(at).port}.log`),
    );
  return {
    apiServerAt,
    apiServer: apiServerAt(url),
    etcd: managedProcess(etcdArguments(join(directory, "etcd"), client, peer), join(logs, "etcd.log")),
    controllerManager:
      controllers.length === 0
        ? undefined
        : managedProcess(
            [
              ...controllerManagerArguments(writeKubeconfig(directory, ca, "controller-manager", url), ca, controllers),
              ...(options.controllerArguments ?? []),
            ],
            join(logs, "kube-controller-manager.log"),
          ),
  };
}

function etcdArguments(data: string, client: string, peer: string): string[] {
  return [
    join(binaryDirectory, "etcd"),
    `--data-dir=${data}`,
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=default=${peer}`,
    "--log-level=warn",
    "--unsafe-no-fsync",
  ];
}

function apiServerArguments(ca: CertificateAuthority, url: string, etcd: string, controllers: boolean): string[] {
  return [
    join(binaryDirectory, "kube-apiserver"),
    `--etcd-servers=${etcd}`,
    "--bind-address=127.0.0.1",
    "--advertise-address=127.0.0.1",
    // The API server would refuse to publish a loopback address as an endpoint of the `kubernetes` Service.
    "--endpoint-reconciler-type=none",
    `--secure-port=${new URL(url).port}`,
    "--service-cluster-ip-range=10.96.0.0/16",
    "--authorization-mode=RBAC",
    // Without the controller that creates default ServiceAccounts, this plugin would reject every pod.
    ...(controllers ? [] : ["--disable-admission-plugins=ServiceAccount"]),
    `--client-ca-file=${ca.path("ca.crt")}`,
    `--tls-cert-file=${ca.path("apiserver.crt")}`,
    `--tls-private-key-file=${ca.path("apiserver.key")}`,
    "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
    `--service-account-key-file=${ca.path("service-accounts.key")}`,
    `--service-account-signing-key-file=${ca.path("service-accounts.key")}`,
    "--shutdown-delay-duration=0s",
  ];
}

function controllerManagerArguments(
  kubeconfig: string,
  ca: CertificateAuthority,
  controllers: readonly string[],
): string[] {
  return [
    join(binaryDirectory, "kube-controller-manager"),
    `--kubeconfig=${kubeconfig}`,
    `--controllers=${controllers.join(",")}`,
    "--leader-elect=false",
    `--root-ca-file=${ca.path("ca.crt")}`,
    `--service-account-private-key-file=${ca.path("service-accounts.key")}`,
    "--use-service-account-credentials=true",
    "--secure-port=0",
  ];
}

function createHarness(
  directory: string,
  ca: CertificateAuthority,
  url: string,
  kubeconfig: string,
  { etcd, apiServer, apiServerAt, controllerManager }: ControlPlaneProcesses,
): TestApiServer {
  const ready = () => waitUntilReady(ca, url, apiServer);
  const others: ManagedProcess[] = [];
  const startApiServer = async () => {
    apiServer.start();
    await ready();
  };
  return {
    url,
    kubeconfig,
    directory,
    caFile: ca.path("ca.crt"),
    async kubeconfigFor(user, groups = []) {
      const name = `user-${user.replaceAll(/[^a-z0-9-]/g, "-")}`;
      const subject = `${groups.map((group) => `/O=${group}`).join("")}/CN=${user}`;
      await ca.issue({ name, subject });
      return writeKubeconfig(directory, ca, name, url);
    },
    kubectl: (args, input) =>
      run([join(binaryDirectory, "kubectl"), `--kubeconfig=${kubeconfig}`, ...args], {
        ...(input !== undefined && { input }),
        env: { HOME: directory },
      }),
    stopApiServer: (signal) => apiServer.stop(signal),
    startApiServer,
    async restartApiServer() {
      await apiServer.stop();
      await startApiServer();
    },
    async restartEtcd() {
      await etcd.stop();
      etcd.start();
      if (apiServer.pid !== undefined) await ready();
    },
    async startSecondApiServer() {
      const at = `https://127.0.0.1:${await freePort()}`;
      const second = apiServerAt(at);
      others.push(second);
      second.start();
      await waitUntilReady(ca, at, second);
      const file = join(directory, "second.kubeconfig");
      writeFileSync(file, ca.kubeconfig("admin", at), { mode: 0o600 });
      return { kubeconfig: file, stop: () => second.stop("SIGKILL") };
    },
    pauseApiServer: () => apiServer.pause(),
    resumeApiServer: () => apiServer.resume(),
    async stop() {
      await controllerManager?.stop("SIGKILL");
      for (const other of others) await other.stop("SIGKILL");
      await apiServer.stop("SIGKILL");
      await etcd.stop("SIGKILL");
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

const readyMillis = 120_000;

async function waitUntilReady(ca: CertificateAuthority, url: string, apiServer: ManagedProcess): Promise<void> {
  const probe = async () => {
    if (apiServer.pid === undefined) throw new Error(`kube-apiserver has ended: ${apiServer.logTail()}`);
    return (await fetchStatusCode(ca, `${url}/readyz`)) === 200 ? true : undefined;
  };
  await until("the API server to be ready", probe, { timeoutMillis: readyMillis, everyMillis: 200 });
}

function fetchStatusCode(authority: CertificateAuthority, url: string): Promise<number | undefined> {
  const [ca, cert, key] = ["ca.crt", "admin.crt", "admin.key"].map((file) => readFileSync(authority.path(file)));
  const credentials = { ca, cert, key };
  return new Promise((resolve, reject) => {
    const pendingRequest = request(url, { ...credentials, agent: false, timeout: 5_000 }, (response) => {
      response.resume();
      response.once("end", () => resolve(response.statusCode));
    });
    pendingRequest.once("timeout", () => pendingRequest.destroy(new Error("no answer within 5 s")));
    pendingRequest.once("error", reject);
    pendingRequest.end();
  });
}
