import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { z } from "zod";
import { executeCommand, type StateChange } from "./commands.ts";
import { clusterStates } from "./facts.ts";
import type { Member } from "./member.ts";
import { Refusal } from "./peers.ts";

/**
 * A response as 5.7.0 sends it (test/fixtures/engine/5.7.0). Undefined means that the connection is closed without a
 * response.
 */
type RestResponse =
  { readonly status: number; readonly json?: unknown; readonly headers?: Record<string, string> } | undefined;

interface RestRequest {
  readonly method: string;
  readonly path: string;
  readonly body: string;
}

/** The shutdown actions that the REST API can trigger. */
export interface RestActions {
  /** Leaves the cluster gracefully and exits. */
  shutdown(): void;
  /** Shuts down all members. */
  shutdownAll(): Promise<void>;
}

/**
 * Creates a server for the engine's REST API, plus the fake's own endpoints under `/fake`. The caller passes
 * connections to it.
 * @param keepsConnections enables keep-alive, as in the engine. Leave it off when members exit while clients with
 * connection pools query them, because a client could reuse a connection just as the server closes it.
 */
export function createRest(member: Member, actions: RestActions, keepsConnections = false): Server {
  const server = createServer(async (request, response) => {
    let body = "";
    for await (const chunk of request.setEncoding("utf8")) body += String(chunk);
    const restRequest = { method: request.method ?? "", path: request.url ?? "", body };
    response.shouldKeepAlive = keepsConnections;
    send(request, response, await route(member, actions, restRequest));
  });
  server.keepAliveTimeout = 0;
  return server;
}

function send(request: IncomingMessage, response: ServerResponse, restResponse: RestResponse): void {
  if (!restResponse) return void request.socket.destroy();
  response.sendDate = false;
  const text = restResponse.json === undefined ? "" : JSON.stringify(restResponse.json);
  response.writeHead(restResponse.status, {
    ...(text !== "" && { "Content-Type": "application/json" }),
    "Content-Length": Buffer.byteLength(text),
    ...restResponse.headers,
  });
  response.end(text);
}

async function route(member: Member, actions: RestActions, restRequest: RestRequest): Promise<RestResponse> {
  const { method, path } = restRequest;
  const on = (group: string) => member.configuration.restGroups.has(group);
  if (path.startsWith("/fake/")) return handleFakeEndpoint(member, restRequest);
  if (path.startsWith("/hazelcast/health")) return on("HEALTH_CHECK") ? health(member, restRequest) : undefined;
  if (method === "GET") return on("CLUSTER_READ") ? handleRead(member, path) : undefined;
  const command = path.startsWith(management) ? path.slice(management.length) : "";
  const group = endpointGroups[command];
  if (method !== "POST" || group === undefined || !on(group)) return undefined;
  return handleManagement(member, actions, command, restRequest.body);
}

const management = "/hazelcast/rest/management/cluster/";
const endpointGroups: Readonly<Record<string, string>> = {
  state: "CLUSTER_READ",
  nodes: "CLUSTER_READ",
  changeState: "CLUSTER_WRITE",
  memberShutdown: "CLUSTER_WRITE",
  clusterShutdown: "CLUSTER_WRITE",
};

const json = (value: unknown): RestResponse => ({ status: 200, json: value });
const okOrUnavailable = (yes: boolean): RestResponse => ({ status: yes ? 200 : 503 });

function memberHealth(member: Member) {
  const clusterState = reportedClusterState(member);
  const passive = member.phase === "Leaving" || member.phase === "Recovering" || clusterState === "PASSIVE";
  return {
    nodeState: passive ? "PASSIVE" : "ACTIVE",
    clusterState,
    clusterSafe: member.isSafe,
    migrationQueueSize: 0,
    clusterSize: member.view.length,
  };
}

/** As observed on real engines, a member that has not joined yet reports a safe, ACTIVE cluster of one. */
function reportedClusterState(member: Member): string {
  return member.isJoined ? (member.facts?.state ?? "ACTIVE") : "ACTIVE";
}

function health(member: Member, { method, path }: RestRequest): RestResponse {
  const now = memberHealth(member);
  const part = path.slice("/hazelcast/health".length).replace(/^\//, "");
  if (method === "HEAD") return part === "" ? { status: 200, headers: healthHeaders(now) } : { status: 404 };
  if (method !== "GET") return undefined;
  const responses: Readonly<Record<string, () => RestResponse>> = {
    "": () => json(now),
    "node-state": () => json(now.nodeState),
    "cluster-state": () => json(now.clusterState),
    "cluster-safe": () => okOrUnavailable(now.clusterSafe),
    "migration-queue-size": () => json(now.migrationQueueSize),
    "cluster-size": () => json(now.clusterSize),
    ready: () => okOrUnavailable(member.isJoined),
  };
  return Object.hasOwn(responses, part) ? responses[part]?.() : { status: 400 };
}

function healthHeaders(now: ReturnType<typeof memberHealth>): Record<string, string> {
  return {
    "Hazelcast-NodeState": now.nodeState,
    "Hazelcast-ClusterState": now.clusterState,
    "Hazelcast-MigrationQueueSize": String(now.migrationQueueSize),
    "Hazelcast-ClusterSize": String(now.clusterSize),
  };
}

function handleRead(member: Member, path: string): RestResponse {
  const responses: Readonly<Record<string, () => RestResponse>> = {
    "/hazelcast/rest/cluster": () => json({ members: memberList(member), connectionCount: 1, allConnectionCount: 1 }),
    "/hazelcast/rest/instance": () => json({ name: "fake_enterprise" }),
    "/hazelcast/rest/log-level": () => json({ logLevel: null }),
    [`${management}version`]: () => json({ status: "success", version: "5.7" }),
    [`${management}state`]: () => ({ status: 404 }),
  };
  return Object.hasOwn(responses, path) ? responses[path]?.() : undefined;
}

function memberList(member: Member) {
  return member.view.map(({ uuid, address }) => ({
    address,
    liteMember: false,
    localMember: uuid === member.uuid,
    uuid,
    memberVersion: "5.7.0",
  }));
}

const failed = (status: number, message: string): RestResponse => ({ status, json: { status: "fail", message } });

/**
 * Handles a management command. The body is a list of parameters joined by `&`, starting with the cluster name and a
 * password that is ignored.
 */
async function handleManagement(
  member: Member,
  actions: RestActions,
  command: string,
  body: string,
): Promise<RestResponse> {
  const needed = command === "changeState" ? 3 : 2;
  const [name, , state = "", ...rest] = body.split("&").map(decodeURIComponent);
  if (body.split("&").length < needed || rest.length > 0) {
    return failed(400, `This endpoint expects at least ${needed} parameters`);
  }
  if (name !== member.configuration.clusterName) return failed(403, "unauthenticated");
  switch (command) {
    case "state":
      return json({ status: "success", state: reportedClusterState(member).toLowerCase() });
    case "nodes":
      return json({ status: "success", response: nodesText(member) });
    case "changeState":
      return changeState(member, state);
    case "memberShutdown":
      actions.shutdown();
      return json({ status: "success" });
    default:
      void actions.shutdownAll();
      return json({ status: "success" });
  }
}

async function changeState(member: Member, wanted: string): Promise<RestResponse> {
  const name = wanted.toUpperCase();
  const to = clusterStates.find((state) => state === name);
  if (!to) return failed(500, `No enum constant com.hazelcast.cluster.ClusterState.${name}`);
  try {
    const command = { kind: "changeState", to } as const;
    const { changed, state } = await member.command<StateChange>(command, (each) => executeCommand(member, each));
    return json({ status: changed ? "success" : "fail", state: state.toLowerCase() });
  } catch (error) {
    return failed(500, error instanceof Error ? error.message : String(error));
  }
}

function nodesText(member: Member): string {
  const list = member.view.map(
    ({ uuid, address }) => `Member ${address} - ${uuid}${uuid === member.uuid ? " this" : ""}`,
  );
  return `[${list.join(", ")}]\n5.7.0\n17.0.15`;
}

const submission = z.strictObject({
  name: z.string().optional(),
  guarantee: z.enum(["NONE", "AT_LEAST_ONCE", "EXACTLY_ONCE"]).default("EXACTLY_ONCE"),
  protection: z.boolean().default(false),
  intervalMillis: z.int().min(100).default(2_000),
});
const controls = z.strictObject({ refusePassive: z.boolean().optional(), holdSnapshots: z.boolean().optional() });

/** Handles the endpoints that only the fake has. README.md describes their use. */
async function handleFakeEndpoint(member: Member, { method, path, body }: RestRequest): Promise<RestResponse> {
  try {
    if (path === "/fake/jobs" && method === "POST") {
      const command = { kind: "submit", job: submission.parse(JSON.parse(body)) } as const;
      return json({ id: await member.command<string>(command, (each) => executeCommand(member, each)) });
    }
    if (path === "/fake/jobs") return json(member.facts?.jobs ?? []);
    if (path === "/fake/member") return json({ ...member.hello(), phase: member.phase, controls: member.controls });
    if (path === "/fake/controls" && method === "POST") {
      Object.assign(member.controls, controls.parse(JSON.parse(body)));
      return json(member.controls);
    }
    return { status: 404 };
  } catch (error) {
    const className = error instanceof Refusal ? `${error.className}: ` : "";
    return failed(400, `${className}${error instanceof Error ? error.message : String(error)}`);
  }
}
