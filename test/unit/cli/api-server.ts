import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { jetClusterSpec } from "../../../src/api/jetcluster/jet-cluster.ts";
import { runPlugin } from "../../../src/cli/main.ts";
import type { JsonPatchOperation } from "../../../src/kube/client/client.ts";
import { json, stubServer } from "../kube/stub-server.ts";

interface Stored {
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

/** Answers a request itself; false: the server goes on as ever. */
type Instead = (request: IncomingMessage, response: ServerResponse) => boolean;

/** An API server on loopback that has what a test gives it, and a user with a kubeconfig for it. */
export interface ApiServer {
  /** By collection, such as `jetclusters`. */
  readonly objects: Record<string, Stored[]>;
  /** By pod, or by `POD/CONTAINER`. */
  readonly logs: Record<string, string>;
  /** `METHOD path` of each request so far. */
  readonly requests: string[];
  /** Of the user; a test may write into it. */
  readonly directory: string;
  readonly kubeconfig: string;
  instead: Instead;
  /** Called whenever the plugin waits between two polls, which takes no real time. */
  whileWaiting: () => void;
  /** Standard input of the next call. */
  input: string;
  /** Runs `kubectl jet` with these words, as a program would. */
  plugin(...argv: readonly string[]): Promise<Ran>;
  /** The same in a terminal of this width. */
  inTerminal(columns: number, ...argv: readonly string[]): Promise<Ran>;
  stop(): Promise<void>;
}

interface Ran {
  readonly code: number;
  readonly printed: string;
  readonly complained: string;
}

export const now = Date.parse("2026-01-01T12:00:00Z");

export async function apiServer(): Promise<ApiServer> {
  const directory = mkdtempSync(join(tmpdir(), "kubectl-jet-"));
  const kubeconfig = join(directory, "config");
  const held = {
    objects: {} as Record<string, Stored[]>,
    logs: {} as Record<string, string>,
    ...{ directory, kubeconfig },
    instead: (() => false) as Instead,
    input: "",
    whileWaiting: () => {},
  };
  const server = await stubServer((request, response, body) => {
    if (!held.instead(request, response)) answer(held, request, response, body);
  });
  writeFileSync(kubeconfig, kubeconfigFor(server.config.getCurrentCluster()!.server));
  const run = async (columns: number | undefined, argv: readonly string[]) => {
    const [printed, complained]: [string[], string[]] = [[], []];
    const terminal = {
      ...{ columns, colours: columns !== undefined },
      print: (text: string) => void printed.push(text),
      complain: (text: string) => void complained.push(text),
      input: (): AsyncIterable<Uint8Array> => Readable.from([Buffer.from(held.input)]),
    };
    const pause = async () => held.whileWaiting();
    const code = await runPlugin(argv, { terminal, environment: { KUBECONFIG: kubeconfig }, now, pause });
    return { code, printed: printed.join(""), complained: complained.join("") };
  };
  return Object.assign(held, {
    requests: server.requests,
    plugin: (...argv: readonly string[]) => run(undefined, argv),
    inTerminal: (columns: number, ...argv: readonly string[]) => run(columns, argv),
    async stop() {
      await server.stop();
      rmSync(directory, { recursive: true });
    },
  });
}

/** Two contexts for the same server: the first is the user's default, in namespace `shop`. */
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

function answer(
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
  if (url.searchParams.get("dryRun") === "All") return json(response, 200, dryRun(JSON.parse(body), all));
  if (request.method === "POST") return json(response, 201, create(objects, collection, namespace, JSON.parse(body)));
  if (name === undefined)
    return json(response, 200, { metadata: {}, items: all.filter(selected(url.searchParams.get("labelSelector"))) });
  const found = all.find(({ metadata }) => metadata.name === name);
  if (!found) return refuse(response, 404, "NotFound", `${collection} "${name}" not found`);
  if (sub === "log") return sendLog(response, logs, name, url.searchParams);
  if (request.method === "DELETE") objects[collection] = all.filter((each) => each !== found);
  if (request.method !== "PATCH") return json(response, 200, found);
  const failed = patch(found, JSON.parse(body) as JsonPatchOperation[]);
  return failed ? refuse(response, 422, "Invalid", failed) : json(response, 200, found);
}

function sendLog(response: ServerResponse, logs: ApiServer["logs"], pod: string, query: URLSearchParams) {
  const log =
    logs[`${pod}/${query.get("container")}`] ?? logs[query.get("previous") === "true" ? `${pod} before` : pod];
  if (log === undefined) return refuse(response, 400, "BadRequest", `container in pod "${pod}" is waiting to start`);
  return response.writeHead(200, { "content-type": "text/plain" }).end(log);
}

function create(
  objects: ApiServer["objects"],
  collection: string,
  namespace = "",
  given: { metadata: { generateName: string } },
): Stored {
  const name = `${given.metadata.generateName}x`;
  const created = {
    ...given,
    metadata: { ...given.metadata, name, namespace, uid: `uid-${name}`, resourceVersion: "1" },
  };
  objects[collection] = [...(objects[collection] ?? []), created];
  return created;
}

/** A JetCluster as it would be, with its defaults; nothing is kept. */
function dryRun(given: Stored, all: readonly Stored[]): Stored {
  const live = all.find(({ metadata }) => metadata.name === given.metadata.name);
  const spec = jetClusterSpec.parse(given.spec);
  const generation = (live?.metadata.generation ?? 0) + 1;
  return { ...live, ...given, spec, metadata: { ...given.metadata, namespace: "shop", generation } };
}

export function refuse(response: ServerResponse, code: number, reason: string, message: string): void {
  json(response, code, { kind: "Status", code, reason, message });
}

function selected(selector: string | null) {
  const [key = "", value] = (selector ?? "").split("=");
  return ({ metadata }: Stored) => key === "" || metadata.labels?.[key] === value;
}

/** As much of RFC 6902 as the plugin may use: whole patches, and a `test` that fails leaves all as it was. */
function patch(object: Stored, operations: readonly JsonPatchOperation[]): string | undefined {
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
  touch(copy, JSON.stringify(copy.spec) !== JSON.stringify(object.spec));
  Object.assign(object, copy);
  return undefined;
}

/** A write as the API server counts it. */
export function touch({ metadata }: Stored, ofSpec: boolean): void {
  metadata.resourceVersion = String(Number(metadata.resourceVersion) + 1);
  if (ofSpec) metadata.generation = (metadata.generation ?? 0) + 1;
}
