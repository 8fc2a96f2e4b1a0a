import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { jetClusterSpec } from "../../../src/api/jetcluster/jet-cluster.ts";
import { spec as jetJobSpec } from "../../../src/api/jetjob/spec.ts";
import { runPlugin } from "../../../src/cli/main.ts";
import type { JsonPatchOperation } from "../../../src/kube/client/client.ts";
import { json, stubServer } from "../kube/client/stub-server.ts";

interface StoredObject {
  kind?: string;
  metadata: {
    name: string;
    namespace: string;
    resourceVersion: string;
    generation?: number;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
  };
  spec?: unknown;
  status?: unknown;
}

/** Returns true if it has handled the request, or false to let the server handle it as usual. */
type Interceptor = (request: IncomingMessage, response: ServerResponse) => boolean;

/** A loopback API server that serves the objects a test provides, with a kubeconfig to run the plugin against it. */
export interface ApiServer {
  /** Objects by collection, such as `jetclusters`. */
  readonly objects: Record<string, StoredObject[]>;
  /** Logs by pod name or by `POD/CONTAINER`. */
  readonly logs: Record<string, string>;
  /** The `METHOD path` of every request so far. */
  readonly requests: string[];
  /** The user's directory, in which tests may create files. */
  readonly directory: string;
  readonly kubeconfig: string;
  instead: Interceptor;
  /** Called whenever the plugin waits between two polls, which takes no real time. */
  whileWaiting: () => void;
  /** Standard input of the next call. */
  input: string;
  /** Runs `kubectl jet` with these arguments and without a terminal. */
  plugin(...argv: readonly string[]): Promise<PluginResult>;
  /** Runs `kubectl jet` in a terminal of this width. */
  inTerminal(columns: number, ...argv: readonly string[]): Promise<PluginResult>;
  stop(): Promise<void>;
}

interface PluginResult {
  readonly code: number;
  readonly printed: string;
  readonly errors: string;
}

export const now = Date.parse("2026-01-01T12:00:00Z");

export async function apiServer(): Promise<ApiServer> {
  const directory = mkdtempSync(join(tmpdir(), "kubectl-jet-"));
  const kubeconfig = join(directory, "config");
  const state = {
    objects: {} as Record<string, StoredObject[]>,
    logs: {} as Record<string, string>,
    directory,
    kubeconfig,
    instead: (() => false) as Interceptor,
    input: "",
    whileWaiting: () => {},
  };
  const server = await stubServer((request, response, body) => {
    if (!state.instead(request, response)) handleRequest(state, request, response, body);
  });
  writeFileSync(kubeconfig, kubeconfigFor(server.config.getCurrentCluster()!.server));
  const run = async (columns: number | undefined, argv: readonly string[]) => {
    const printed: string[] = [];
    const errors: string[] = [];
    const terminal = {
      columns,
      colors: columns !== undefined,
      print: (text: string) => void printed.push(text),
      printError: (text: string) => void errors.push(text),
      input: (): AsyncIterable<Uint8Array> => Readable.from([Buffer.from(state.input)]),
    };
    const pause = async () => state.whileWaiting();
    const code = await runPlugin(argv, { terminal, environment: { KUBECONFIG: kubeconfig }, now, pause });
    return { code, printed: printed.join(""), errors: errors.join("") };
  };
  return Object.assign(state, {
    requests: server.requests,
    plugin: (...argv: readonly string[]) => run(undefined, argv),
    inTerminal: (columns: number, ...argv: readonly string[]) => run(columns, argv),
    async stop() {
      await server.stop();
      rmSync(directory, { recursive: true });
    },
  });
}

/**
 * Builds a kubeconfig with two contexts for the same server. The first is the default and uses the namespace `shop`.
 */
const kubeconfigFor = (server: string) =>
  JSON.stringify({
    "current-context": "test",
    clusters: [{ name: "loopback", cluster: { server, "insecure-skip-tls-verify": true } }],
    users: [{ name: "me", user: { token: "of-the-test" } }],
    contexts: [
      { name: "test", context: { cluster: "loopback", user: "me", namespace: "shop" } },
      { name: "prod eu", context: { cluster: "loopback", user: "me" } },
    ],
  });

function handleRequest(
  { objects, logs }: Pick<ApiServer, "objects" | "logs">,
  request: IncomingMessage,
  response: ServerResponse,
  body: string,
) {
  const url = new URL(request.url ?? "", "http://api");
  const [, namespace, collection = "", name, sub] =
    /^\/(?:api|apis\/[^/]+)\/[^/]+(?:\/namespaces\/([^/]+))?\/([a-z]+)(?:\/([^/]+))?(?:\/(.+))?$/.exec(url.pathname) ??
    [];
  const all = (objects[collection] ?? []).filter(
    ({ metadata }) => namespace === undefined || metadata.namespace === namespace,
  );
  if (url.searchParams.get("dryRun") === "All") return json(response, 200, dryRun(JSON.parse(body), all, name));
  if (request.method === "POST") return json(response, 201, create(objects, collection, namespace, JSON.parse(body)));
  if (name === undefined)
    return json(response, 200, {
      metadata: {},
      items: all.filter(matchesSelector(url.searchParams.get("labelSelector"))),
    });
  const found = all.find(({ metadata }) => metadata.name === name);
  if (!found) return sendError(response, 404, "NotFound", `${collection} "${name}" not found`);
  if (sub === "log") return sendLog(response, logs, name, url.searchParams);
  if (request.method === "DELETE") objects[collection] = (objects[collection] ?? []).filter((each) => each !== found);
  if (request.method !== "PATCH") return json(response, 200, found);
  const failed = patch(found, JSON.parse(body) as JsonPatchOperation[]);
  return failed ? sendError(response, 422, "Invalid", failed) : json(response, 200, found);
}

function sendLog(response: ServerResponse, logs: ApiServer["logs"], pod: string, query: URLSearchParams) {
  const log =
    logs[`${pod}/${query.get("container")}`] ?? logs[query.get("previous") === "true" ? `${pod} before` : pod];
  if (log === undefined) return sendError(response, 400, "BadRequest", `container in pod "${pod}" is waiting to start`);
  return response.writeHead(200, { "content-type": "text/plain" }).end(log);
}

function create(
  objects: ApiServer["objects"],
  collection: string,
  namespace = "",
  given: { metadata: { name?: string; generateName?: string } },
): StoredObject {
  const name = given.metadata.name ?? `${given.metadata.generateName}x`;
  const created = {
    ...given,
    metadata: { ...given.metadata, name, namespace, uid: `uid-${name}`, resourceVersion: "1" },
  };
  objects[collection] = [...(objects[collection] ?? []), created];
  return created;
}

/** Returns the JetCluster or JetJob with defaults applied, without storing it. */
function dryRun(given: StoredObject | JsonPatchOperation[], all: readonly StoredObject[], name?: string): StoredObject {
  if (Array.isArray(given)) {
    const copy = structuredClone(all.find(({ metadata }) => metadata.name === name)!);
    patch(copy, given);
    return copy;
  }
  const live = all.find(({ metadata }) => metadata.name === given.metadata.name);
  const spec = (given.kind === "JetJob" ? jetJobSpec : jetClusterSpec).parse(given.spec);
  const generation = (live?.metadata.generation ?? 0) + 1;
  return { ...live, ...given, spec, metadata: { ...given.metadata, namespace: "shop", generation } };
}

export function sendError(response: ServerResponse, code: number, reason: string, message: string): void {
  json(response, code, { kind: "Status", code, reason, message });
}

function matchesSelector(selector: string | null) {
  const terms = selector ? selector.split(",").map((term) => term.split("=")) : [];
  return ({ metadata: { labels = {} } }: StoredObject) =>
    terms.every(([key = "", value]) => (value === undefined ? key in labels : labels[key] === value));
}

/** Applies the subset of RFC 6902 that the plugin may use. Patches are atomic, so a failed `test` changes nothing. */
function patch(object: StoredObject, operations: readonly JsonPatchOperation[]): string | undefined {
  const copy = structuredClone(object);
  for (const operation of operations) {
    const keys = operation.path
      .split("/")
      .slice(1)
      .map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"));
    const last = keys.pop()!;
    const parent = keys.reduce<unknown>((inner, key) => (inner as Record<string, unknown> | undefined)?.[key], copy);
    if (parent === undefined) return `${operation.op} ${operation.path}: missing path`;
    const place = parent as Record<string, unknown>;
    if (operation.op === "test" && place[last] !== operation.value) return `testing ${operation.path}: test failed`;
    if (operation.op === "add" || operation.op === "replace") place[last] = operation.value;
    if (operation.op === "remove") delete place[last];
  }
  bumpVersion(copy, JSON.stringify(copy.spec) !== JSON.stringify(object.spec));
  Object.assign(object, copy);
  return undefined;
}

/** Increments the resource version and, for a spec change, the generation, as the API server does on a write. */
export function bumpVersion({ metadata }: StoredObject, specChanged: boolean): void {
  metadata.resourceVersion = String(Number(metadata.resourceVersion) + 1);
  if (specChanged) metadata.generation = (metadata.generation ?? 0) + 1;
}
