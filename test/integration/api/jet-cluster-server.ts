import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Agent, request } from "undici";
import { parse } from "yaml";
import { group } from "../../../src/api/common/api-group-and-kind-names.ts";
import { jetClusterKind } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { until } from "../../cluster/run.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";

export type Json = Record<string, unknown>;

/** A response body: either an object, or a Status that explains why the request was rejected. */
interface Body {
  readonly spec?: Json;
  readonly details?: { readonly causes?: readonly { field?: string; reason: string; message: string }[] };
  readonly [key: string]: unknown;
}

/** A response from the API server. */
export interface ApiResponse {
  readonly status: number;
  readonly body: Body;
  /** One entry for each validation error. List indexes are removed from the field path. */
  readonly causes: readonly { readonly field: string; readonly reason: string; readonly message: string }[];
  readonly warnings: string;
}

interface ApiRequest {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** The path under the JetClusters of the `default` namespace: a name, optionally followed by a subresource. */
  readonly path?: string;
  readonly query?: Record<string, string>;
  readonly body?: Json;
  readonly contentType?: string;
}

/** A real API server with the JetCluster CRD from `crds/` installed. */
export interface JetClusterServer {
  readonly server: TestApiServer;
  send(call: ApiRequest): Promise<ApiResponse>;
  /** Creates a JetCluster as a dry run. Nothing is stored. */
  dryRun(spec: Json, name?: string): Promise<ApiResponse>;
  /**
   * Creates a JetCluster.
   * @throws Error if the API server rejects it.
   */
  make(name: string, spec: Json): Promise<void>;
  /** Applies a merge patch as a dry run. Nothing is stored. */
  dryRunPatch(name: string, patch: Json): Promise<ApiResponse>;
  stop(): Promise<void>;
}

export const crdFile = join(import.meta.dirname, "../../../crds", `${group}_${jetClusterKind.plural}.yaml`);

export async function startJetClusterServer(): Promise<JetClusterServer> {
  const server = await startTestApiServer();
  const agent = createAdminAgent(server);
  const send = (call: ApiRequest) => sendRequest(server.url, agent, call);
  try {
    await server.kubectl(["create", "-f", crdFile]);
    const served = async () => ((await send({ method: "GET" })).status === 200 ? true : undefined);
    await until("JetClusters to be served", served, { timeoutMillis: 60_000 });
  } catch (error) {
    await server.stop();
    throw error;
  }
  return {
    server,
    send,
    dryRun: (spec, name = "orders") => send({ method: "POST", query: { dryRun: "All" }, body: jetCluster(name, spec) }),
    async make(name, spec) {
      const { status, body } = await send({ method: "POST", body: jetCluster(name, spec) });
      if (status !== 201) throw new Error(`JetCluster ${name}: ${JSON.stringify(body)}`);
    },
    dryRunPatch: (name, patch) => send({ method: "PATCH", path: name, query: { dryRun: "All" }, body: patch }),
    async stop() {
      await agent.destroy();
      await server.stop();
    },
  };
}

export const jetCluster = (name: string, spec: Json): Json => ({
  apiVersion: jetClusterKind.apiVersion,
  kind: jetClusterKind.kind,
  metadata: { name },
  spec,
});

function createAdminAgent(server: TestApiServer): Agent {
  const { users } = parse(readFileSync(server.kubeconfig, "utf8"));
  const { user } = users[0];
  const [ca, cert, key] = [server.caFile, user["client-certificate"], user["client-key"]].map((file) =>
    readFileSync(file, "utf8"),
  );
  return new Agent({ connect: { ca: ca!, cert: cert!, key: key! }, bodyTimeout: 60_000, headersTimeout: 60_000 });
}

async function sendRequest(url: string, agent: Agent, call: ApiRequest): Promise<ApiResponse> {
  const path = `/apis/${group}/${jetClusterKind.version}/namespaces/default/${jetClusterKind.plural}${call.path ? `/${call.path}` : ""}`;
  const response = await request(`${url}${path}?${new URLSearchParams(call.query)}`, {
    dispatcher: agent,
    method: call.method,
    headers: { "content-type": call.contentType ?? defaultContentType(call.method) },
    ...(call.body && { body: JSON.stringify(call.body) }),
  });
  const body = (await response.body.json()) as Body;
  const causes = (body.details?.causes ?? []).map(({ field = "", reason, message }) => ({
    field: field.replaceAll(/\[\d+\]/g, "[]"),
    reason,
    message,
  }));
  const { warning = [] } = response.headers;
  return { status: response.statusCode, body, causes, warnings: [warning].flat().join("\n") };
}

function defaultContentType(method: ApiRequest["method"]): string {
  return method === "PATCH" ? "application/merge-patch+json" : "application/json";
}
