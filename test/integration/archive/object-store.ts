/** Runs SeaweedFS as a real S3 server for tests. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installedPackages } from "../../cluster/packages.ts";
import { until } from "../../cluster/run.ts";
import { freePort } from "../free-port.ts";
import { type ManagedProcess, managedProcess } from "../managed-process.ts";

const version = "4.18";

/**
 * Installs SeaweedFS unless it is already installed.
 * @returns the directory that contains its executable.
 */
export const installedObjectStore = (progress: (line: string) => void): Promise<string> =>
  installedPackages(`seaweedfs-${version}`, [`seaweedfs=${version}`], progress);

export const storeCredentials = { accessKeyId: "AKIASTORE", secretAccessKey: "secret-of-the-store" } as const;

/** They may only list and read. */
export const readerCredentials = { accessKeyId: "AKIAREADER", secretAccessKey: "secret-of-the-reader" } as const;

export interface ObjectStore extends AsyncDisposable {
  readonly endpoint: string;
  /** The S3 gateway. A separate process stores the data and keeps running when the gateway stops. */
  readonly gateway: ManagedProcess;
  /** Starts the gateway and waits until it responds. */
  started(): Promise<void>;
}

/** Where the object store runs: its listen address, and a function that adds a prefix to its command line. */
interface StoreLocation {
  readonly address: string;
  readonly within: (argv: readonly string[]) => readonly string[];
}

export const loopbackLocation: StoreLocation = { address: "127.0.0.1", within: (argv) => argv };

/**
 * Starts an empty object store.
 * @param location Defaults to the loopback interface.
 * @throws Error with the last lines of the log if the store does not start.
 */
export async function startObjectStore(location = loopbackLocation): Promise<ObjectStore> {
  const { address } = location;
  const program = join(await installedObjectStore(console.log), "weed");
  const directory = mkdtempSync(join(tmpdir(), "jet-store-"));
  const port = await freePort();
  const master = await freePort();
  const filer = { http: await freePort(), grpc: await freePort() };
  const argv = {
    storage: [program, "-logtostderr", "server", ...(await storageArguments(address, directory, master, filer))],
    gateway: [program, "-logtostderr", "s3", ...(await gatewayArguments(address, directory, port, filer))],
  };
  const log = join(directory, "log");
  const storage = managedProcess(location.within(argv.storage), log);
  const gateway = managedProcess(location.within(argv.gateway), log);
  const endpoint = `http://${address}:${port}`;
  const store: ObjectStore = {
    endpoint,
    gateway,
    async started() {
      gateway.start();
      await waitForStore("answers", async () => (await fetch(`${endpoint}/status`)).ok);
    },
    async [Symbol.asyncDispose]() {
      await gateway.stop("SIGKILL");
      await storage.stop("SIGKILL");
      rmSync(directory, { recursive: true, force: true });
      for (const socket of socketPaths([...argv.storage, ...argv.gateway])) rmSync(socket, { force: true });
    },
  };
  try {
    storage.start();
    await waitForStore("takes files", () => canAllocateFiles(address, master));
    await store.started();
    return store;
  } catch (error) {
    const logTail = storage.logTail();
    await store[Symbol.asyncDispose]();
    throw new Error(`the object store did not start\n${logTail}`, { cause: error });
  }
}

const waitForStore = (description: string, condition: () => Promise<boolean>) =>
  until(`the object store ${description}`, async () => (await condition().catch(() => false)) || undefined, {
    timeoutMillis: 60_000,
    everyMillis: 200,
  });

/**
 * Checks that SeaweedFS can allocate more than one file. For 15 seconds after it starts, it allocates space only for
 * the first file. Any other write in that period waits for up to 20 seconds, because the retries back off.
 */
async function canAllocateFiles(address: string, master: number): Promise<boolean> {
  const allocate = async () => (await fetch(`http://${address}:${master}/dir/assign`)).ok;
  return (await allocate()) && (await allocate());
}

interface Ports {
  readonly http: number;
  readonly grpc: number;
}

async function storageArguments(address: string, directory: string, master: number, filer: Ports): Promise<string[]> {
  const data = join(directory, "data");
  mkdirSync(data);
  return [
    ...[
      `-ip=${address}`,
      `-ip.bind=${address}`,
      `-dir=${data}`,
      "-master.telemetry=false",
      "-master.volumeSizeLimitMB=1024",
    ],
    ...[
      "-filer",
      `-master.port=${master}`,
      `-filer.port=${filer.http}`,
      `-filer.port.grpc=${filer.grpc}`,
      `-volume.port=${await freePort()}`,
      "-volume.max=100",
    ],
    ...(await freePortFlags("master.port.grpc", "volume.port.grpc")),
  ];
}

async function gatewayArguments(address: string, directory: string, port: number, filer: Ports): Promise<string[]> {
  const identities = [
    { name: "backups", keys: storeCredentials, actions: ["Admin"] },
    { name: "reader", keys: readerCredentials, actions: ["Read", "List"] },
  ].map(({ keys, ...identity }) => ({
    ...identity,
    credentials: [{ accessKey: keys.accessKeyId, secretKey: keys.secretAccessKey }],
  }));
  const config = join(directory, "s3.json");
  writeFileSync(config, JSON.stringify({ identities }));
  return [
    ...[`-ip.bind=${address}`, `-port=${port}`, "-port.iceberg=0", `-config=${config}`],
    `-filer=${address}:${filer.http}.${filer.grpc}`,
    ...(await freePortFlags("port.grpc")),
  ];
}

/**
 * Assigns a free port to each flag. By default each of these ports is another port plus 10,000, which may be out of
 * range.
 */
async function freePortFlags(...names: readonly string[]): Promise<string[]> {
  const chosen: string[] = [];
  for (const name of names) chosen.push(`-${name}=${await freePort()}`);
  return chosen;
}
/**
 * Returns the paths of the Unix sockets that SeaweedFS creates in /tmp and does not remove. Each name contains a port
 * number.
 */
function socketPaths(argv: readonly string[]): string[] {
  const ports = argv
    .map((argument) => /port(?:\.grpc)?=(\d+)$/.exec(argument)?.[1])
    .filter((port) => port !== undefined);
  const kinds = ["master-grpc", "volume-grpc", "filer", "filer-grpc", "s3", "s3-grpc"];
  return ports.flatMap((port) => kinds.map((kind) => `/tmp/seaweedfs-${kind}-${port}.sock`));
}
