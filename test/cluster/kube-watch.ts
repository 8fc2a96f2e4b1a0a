/** A minimal Kubernetes client with list and watch, for the test rig and its helper processes. */

import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { Agent, request as httpsRequest, type RequestOptions } from "node:https";
import { createInterface } from "node:readline";
import { parse } from "yaml";

/** The part of every object that the watches need. */
export interface KubeObject {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
}

export class ApiError extends Error {
  readonly status: number;

  constructor(method: string, path: string, status: number, response: string) {
    super(`${method} ${path}: ${status} ${response.slice(0, 500)}`);
    this.name = "ApiError";
    this.status = status;
  }
}

export interface KubeApi {
  /**
   * Sends a request. A string body is sent unchanged.
   * @returns the parsed response, or its text if it is not JSON
   * @throws ApiError if the status is not 2xx; Error if there is no response
   */
  request(method: string, path: string, body?: unknown, contentType?: string): Promise<unknown>;
  /** Opens a watch. The caller reads lines from the stream and must destroy it. */
  stream(path: string): Promise<IncomingMessage>;
}

type Section = Readonly<Record<string, string>>;

interface Kubeconfig {
  readonly clusters: readonly [{ readonly cluster: Section }];
  readonly users: readonly [{ readonly user: Section }];
}

/**
 * Creates a client from a kubeconfig of the test cluster, which has one cluster, one user and client certificates. The
 * official client would double the memory of the long-running helpers (125 MB instead of 59 MB).
 */
export function connect(kubeconfigPath: string): KubeApi {
  const config = parse(readFileSync(kubeconfigPath, "utf8")) as Kubeconfig;
  const { cluster } = config.clusters[0];
  const { user } = config.users[0];
  const server = new URL(required(cluster, "server"));
  const agent = new Agent({
    keepAlive: true,
    ca: credential(cluster, "certificate-authority"),
    cert: credential(user, "client-certificate"),
    key: credential(user, "client-key"),
  });
  const target = { agent, host: server.hostname, port: server.port || 443 };
  return {
    async request(method, path, body, contentType = "application/json") {
      const headers = { accept: "application/json", ...(body !== undefined && { "content-type": contentType }) };
      const sent = typeof body === "string" ? body : JSON.stringify(body);
      for (let tries = 1; ; tries += 1) {
        const response = await send({ ...target, method, path, headers, timeout: 30_000 }, sent);
        const text = await readAll(response);
        if (isOk(response))
          return response.headers["content-type"]?.startsWith("application/json") ? JSON.parse(text) : text;
        if (tries === storageInitAttempts || !isStorageInitializing(response, text))
          throw new ApiError(method, path, response.statusCode ?? 0, text);
        await new Promise((resolve) => setTimeout(resolve, 1_000));
      }
    },
    async stream(path) {
      const response = await send({ ...target, method: "GET", path, timeout: (watchSeconds + 30) * 1000 }, undefined);
      if (!isOk(response)) throw new ApiError("GET", path, response.statusCode ?? 0, await readAll(response));
      return response;
    },
  };
}

function credential(section: Section, name: string): Buffer {
  const data = section[`${name}-data`];
  if (data !== undefined) return Buffer.from(data, "base64");
  return readFileSync(required(section, name));
}

function required(section: Section, name: string): string {
  const value = section[name];
  if (value === undefined) throw new Error(`kubeconfig: ${name} is missing`);
  return value;
}

const storageInitAttempts = 30;

/**
 * The first requests for a resource can arrive before its storage is initialized, even after its CRD is Established.
 */
function isStorageInitializing({ statusCode }: IncomingMessage, text: string): boolean {
  return statusCode === 429 && text.includes("storage is (re)initializing");
}

const isOk = (response: IncomingMessage) => response.statusCode !== undefined && response.statusCode < 300;

function send(options: RequestOptions, body: string | undefined): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const request = httpsRequest(options, resolve);
    request.on("timeout", () => request.destroy(new Error(`${options.method} ${options.path}: no answer in time`)));
    request.on("error", reject);
    request.end(body);
  });
}

async function readAll(response: IncomingMessage): Promise<string> {
  let text = "";
  for await (const chunk of response.setEncoding("utf8")) text += String(chunk);
  return text;
}

export interface Watch<T extends KubeObject> {
  /** Returns the most recently observed objects in no particular order. Empty before the first list. */
  items(): T[];
  /** Whether the first list has completed. */
  synced(): boolean;
  stop(): void;
}

const watchSeconds = 300;

interface Event {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";
  readonly object: KubeObject;
}

/**
 * Lists `path` and then watches it until stopped. A watch that ends is resumed, and one that fails starts over with a
 * new list. Errors are logged to stderr and never thrown. `onChange` is called after each list and each event.
 */
export function watch<T extends KubeObject>(api: KubeApi, path: string, onChange: () => void): Watch<T> {
  const objects = new Map<string, T>();
  let synced = false;
  let stopped = false;
  let open: IncomingMessage | undefined;

  async function list(): Promise<string> {
    const response = (await api.request("GET", path)) as { items: T[]; metadata: { resourceVersion: string } };
    objects.clear();
    for (const item of response.items) objects.set(item.metadata.uid, item);
    synced = true;
    onChange();
    return response.metadata.resourceVersion;
  }

  async function watchFrom(from: string): Promise<string> {
    let version = from;
    const query = `watch=1&allowWatchBookmarks=true&timeoutSeconds=${watchSeconds}&resourceVersion=${version}`;
    const stream = await api.stream(`${path}?${query}`);
    open = stream;
    if (stopped) stream.destroy();
    // readline's iterator would swallow a stream error, so the error is checked after the loop.
    stream.on("error", () => undefined);
    for await (const line of createInterface({ input: stream, crlfDelay: Number.POSITIVE_INFINITY })) {
      if (line === "") continue;
      const { type, object } = JSON.parse(line) as Event;
      if (type === "ERROR") throw new Error(`${path}: ${JSON.stringify(object)}`);
      version = object.metadata.resourceVersion;
      if (type === "BOOKMARK") continue;
      if (type === "DELETED") objects.delete(object.metadata.uid);
      else objects.set(object.metadata.uid, object as T);
      onChange();
    }
    if (stream.errored) throw stream.errored;
    return version;
  }

  async function run(): Promise<void> {
    let failures = 0;
    let version: string | undefined;
    while (!stopped) {
      try {
        version ??= await list();
        version = await watchFrom(version);
        failures = 0;
      } catch (error) {
        version = undefined;
        if (!stopped && failures === 0) console.error(`${path}: ${String(error)}; listing again`);
        failures += 1;
      }
      await new Promise((resolve) => setTimeout(resolve, Math.min(50 * 2 ** failures, 2_000)));
    }
  }
  void run();
  return {
    items: () => [...objects.values()],
    synced: () => synced,
    stop() {
      stopped = true;
      open?.destroy();
    },
  };
}

/**
 * Returns a trigger that calls `action` 30 ms after the first call of a burst, and never concurrently. The action runs
 * again if it fails or is triggered while running. Errors are logged to stderr.
 */
export function debounced(action: () => Promise<void>): () => void {
  let scheduled = false;
  let running = false;
  const start = async () => {
    scheduled = false;
    running = true;
    try {
      await action();
    } catch (error) {
      console.error(String(error));
      await new Promise((resolve) => setTimeout(resolve, 500));
      scheduled = true;
    }
    running = false;
    if (scheduled) setTimeout(start, 30);
  };
  const trigger = () => {
    if (!scheduled && !running) setTimeout(start, 30);
    scheduled = true;
  };
  return trigger;
}

/**
 * Returns the value of `--name value` from the command line.
 * @throws Error if the option is missing
 */
export function requiredOption(name: string): string {
  const index = process.argv.indexOf(`--${name}`);
  const value = index < 0 ? undefined : process.argv[index + 1];
  if (value === undefined) throw new Error(`--${name} VALUE is missing`);
  return value;
}
