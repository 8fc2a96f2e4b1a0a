import * as z from "zod";
import { type AddressPolicy, type MemberAddress, podAddressPolicy } from "../allowed-address-policy.ts";
import { type Answer, excerpt, known, unknown } from "../known-or-unknown.ts";
import { createHttpPool, type HttpPool, type HttpPoolLimits } from "./http-pool.ts";
import { exchange, type HttpLimits, type HttpReply, type HttpRequest } from "./send-one-http-request.ts";
import { parseStrictJson } from "./strict-json.ts";

export type { MemberAddress } from "../allowed-address-policy.ts";
export type { Answer } from "../known-or-unknown.ts";

export type ClusterState = z.infer<typeof clusterStates>;
export type MemberHealth = z.infer<typeof healthSchema>;

export interface MemberView {
  /**
   * The members in join order, as the queried member sees them. The first is the master. Exactly one, the queried
   * member, is `local`.
   */
  readonly members: readonly {
    readonly uuid: string;
    readonly address: string;
    readonly local: boolean;
    readonly lite?: true;
  }[];
}

/** The engine's response to a request to change the cluster state. */
interface StateChange {
  /** False if the cluster already has that state, or (for PASSIVE) is still changing to another state. */
  readonly changed: boolean;
  readonly state: ClusterState;
}

/**
 * A client for the engine's REST API, for one member at a time. No method throws or exceeds its deadline. Each request
 * uses a new connection that is closed after the response, except in the client from `createPooledRestClient`. A
 * response that does not have exactly the expected shape yields an unknown result.
 */
export interface EngineRest {
  /**
   * Returns the member's own report of its health. `clusterSafe` is local to the queried member, and is true even
   * before the member has joined.
   * @param timeouts overrides the default timeouts
   */
  health(address: MemberAddress, signal: AbortSignal, timeouts?: Timeouts): Promise<Answer<MemberHealth>>;
  view(address: MemberAddress, signal: AbortSignal): Promise<Answer<MemberView>>;
  /** Returns whether the member has joined the cluster. The endpoint has this meaning only from 5.2. */
  ready(address: MemberAddress, signal: AbortSignal): Promise<Answer<boolean>>;
  /** Returns the state of the named cluster. A member of another cluster rejects the request. */
  clusterState(address: MemberAddress, clusterName: string, signal: AbortSignal): Promise<Answer<ClusterState>>;
  /**
   * Requests a change of the cluster state, and waits at most `deadlineMillis`. A change to PASSIVE waits for the jobs'
   * terminal snapshots without any timeout, and an abandoned request still takes effect later, as observed on real
   * engines. An unknown result therefore does not predict the state, and the caller must poll it.
   */
  changeState(
    address: MemberAddress,
    change: {
      readonly clusterName: string;
      readonly to: Exclude<ClusterState, "IN_TRANSITION">;
      readonly deadlineMillis: number;
    },
    signal: AbortSignal,
  ): Promise<Answer<StateChange>>;
}

export type Timeouts = Partial<Pick<HttpLimits, "connectMillis" | "totalMillis">>;

export interface EngineRestOptions {
  /** Defaults to the policy for pod addresses, which rejects loopback. */
  readonly addresses?: AddressPolicy;
  readonly limits?: Partial<HttpPoolLimits>;
}

const healthPath = "/hazelcast/health";
const viewPath = "/hazelcast/rest/cluster";
const readyPath = "/hazelcast/health/ready";

/** The default limits of one request. */
export const defaultLimits: HttpLimits = {
  connectMillis: 3_000,
  totalMillis: 10_000,
  bodyBytes: 64 * 1024,
  headerBytes: 8 * 1024,
};

export function createEngineRest(options: EngineRestOptions = {}): EngineRest {
  const addresses = options.addresses ?? podAddressPolicy();
  const limits = { ...defaultLimits, ...options.limits };
  const ask = (address: MemberAddress, request: HttpRequest, signal: AbortSignal, requestLimits = limits) => {
    const refusal = addresses.refusal(address);
    if (refusal)
      return Promise.resolve(unknown("Refused", `the operator does not connect to this address: ${refusal}`));
    return exchange(address, request, requestLimits, signal);
  };
  return {
    health: async (address, signal, timeouts) =>
      parseJsonReply(await ask(address, get(healthPath), signal, { ...limits, ...timeouts }), healthSchema),
    view: async (address, signal) => parseJsonReply(await ask(address, get(viewPath), signal), viewSchema),
    ready: async (address, signal) => parseReadyReply(await ask(address, get(readyPath), signal)),
    async clusterState(address, clusterName, signal) {
      const answer = parseJsonReply(await ask(address, post("state", [clusterName, ""]), signal), stateSchema);
      if (!answer.known) return answer;
      return answer.value.status === "success"
        ? known(answer.value.state)
        : unknown("Refused", "the engine reported a failure");
    },
    async changeState(address, { clusterName, to, deadlineMillis }, signal) {
      const request = post("changeState", [clusterName, "", to.toLowerCase()]);
      const requestLimits = { ...limits, totalMillis: deadlineMillis };
      const answer = parseJsonReply(await ask(address, request, signal, requestLimits), stateSchema);
      if (!answer.known) return answer;
      return known({ changed: answer.value.status === "success", state: answer.value.state });
    },
  };
}

/** The read-only requests. */
export type ReadOnlyRestClient = Pick<EngineRest, "health" | "view" | "ready">;

export interface PooledRestClient extends ReadOnlyRestClient {
  closeConnection(address: MemberAddress): void;
  readonly isBeyondTlsLimit?: HttpPool["isBeyondTlsLimit"];
}

/**
 * Creates a client with pooled connections, for a long-lived caller that polls the same members repeatedly. A request
 * may exceed its deadline by half a second.
 */
export function createPooledRestClient(options: EngineRestOptions = {}): PooledRestClient {
  const unpooled = createEngineRest(options);
  const pool = createHttpPool(options.addresses ?? podAddressPolicy(), { ...defaultLimits, ...options.limits });
  type MemberRequest<T> = (address: MemberAddress, signal: AbortSignal, timeouts?: Timeouts) => Promise<Answer<T>>;
  const request =
    <T>(path: string, read: (reply: HttpReply) => Answer<T>, requestUnpooled: MemberRequest<T>): MemberRequest<T> =>
    async (address, signal, timeouts) => {
      const reply = signal.aborted ? undefined : await pool.get(address, path);
      if (reply) return read(reply);
      const answer = await requestUnpooled(address, signal, timeouts);
      if (answer.known) pool.recordResponse(address);
      return answer;
    };
  return {
    health: request(healthPath, createHealthParser(), unpooled.health),
    view: request(viewPath, (reply) => parseJsonReply(known(reply), viewSchema), unpooled.view),
    ready: request(readyPath, (reply) => parseReadyReply(known(reply)), unpooled.ready),
    closeConnection: pool.closeConnection,
    isBeyondTlsLimit: pool.isBeyondTlsLimit,
  };
}

/**
 * The limits of the cache of parsed health replies. It is large enough for the replies of healthy members for all
 * cluster sizes.
 */
const healthCacheLimits = { replies: 128, bytes: 256 };

/** Returns a parser that validates each distinct reply only once, because most members send the same bytes. */
function createHealthParser(): (reply: HttpReply) => Answer<MemberHealth> {
  const cache = new Map<string, Answer<MemberHealth>>();
  return (reply) => {
    const key = `${reply.status}\n${reply.contentType}\n${Buffer.from(reply.body).toString("latin1")}`;
    const answer = cache.get(key) ?? parseJsonReply(known(reply), healthSchema);
    if (cache.size >= healthCacheLimits.replies) cache.clear();
    if (key.length <= healthCacheLimits.bytes) cache.set(key, answer);
    return answer;
  };
}

/** Like `health`, but skips the address policy. Use it only for a member that this process is already connected to. */
export async function fetchHealth(address: MemberAddress): Promise<Answer<MemberHealth>> {
  const signal = AbortSignal.timeout(defaultLimits.totalMillis);
  return parseJsonReply(await exchange(address, get(healthPath), defaultLimits, signal), healthSchema);
}

const clusterStates = z.enum(["ACTIVE", "NO_MIGRATION", "FROZEN", "PASSIVE", "IN_TRANSITION"]);

/** Fields that a later version adds are ignored. The listed fields must have exactly these types. */
const healthSchema = z.object({
  nodeState: z.enum(["STARTING", "ACTIVE", "PASSIVE", "SHUT_DOWN"]),
  clusterState: clusterStates,
  clusterSafe: z.boolean(),
  migrationQueueSize: z.int().nonnegative(),
  clusterSize: z.int().positive(),
});

const memberSchema = z
  .object({
    uuid: z.string().regex(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/),
    address: z.string().regex(/^\[[0-9A-Za-z:.%-]{1,253}\]:\d{1,5}$/),
    localMember: z.boolean(),
    liteMember: z.boolean().optional(),
  })
  .transform(({ uuid, address, localMember, liteMember }) => ({
    uuid,
    address,
    local: localMember,
    ...(liteMember && { lite: liteMember }),
  }));

const viewSchema = z
  .object({ members: z.array(memberSchema).min(1) })
  .refine(({ members }) => members.filter((m) => m.local).length === 1, "exactly one local member")
  .refine(({ members }) => new Set(members.map((m) => m.uuid)).size === members.length, "each uuid once")
  .refine(({ members }) => new Set(members.map((m) => m.address)).size === members.length, "each address once");

const stateSchema = z.object({
  status: z.enum(["success", "fail"]),
  state: z
    .string()
    .transform((state) => state.toUpperCase())
    .pipe(clusterStates),
});

const failureSchema = z.object({ status: z.literal("fail"), message: z.string() });

function get(path: string): HttpRequest {
  return { method: "GET", path };
}

/**
 * Parameters are URL-encoded individually and joined with `&`. The second parameter used to be a password, and the
 * engine ignores it.
 */
function post(command: string, parameters: readonly string[]): HttpRequest {
  return {
    method: "POST",
    path: `/hazelcast/rest/management/cluster/${command}`,
    body: parameters.map((parameter) => encodeURIComponent(parameter.toWellFormed())).join("&"),
  };
}

function parseJsonReply<T>(reply: Answer<HttpReply>, schema: z.ZodType<T>): Answer<T> {
  if (!reply.known) return reply;
  const { status, contentType, body } = reply.value;
  if (status !== 200) return parseErrorReply(reply.value);
  if (contentType.split(";")[0]?.trim().toLowerCase() !== "application/json") return unknown("Malformed", "not JSON");
  const parsed = schema.safeParse(tryParseJson(body));
  if (parsed.success) return known(parsed.data);
  const issue = parsed.error.issues[0];
  return unknown("Malformed", excerpt(`${issue?.path.join(".") || "answer"}: ${issue?.code ?? "invalid"}`));
}

/** Returns undefined for invalid JSON. No schema accepts undefined. */
function tryParseJson(body: Uint8Array): unknown {
  try {
    return parseStrictJson(body);
  } catch {
    return undefined;
  }
}

/**
 * Converts an error response. An error in the engine's own format is a rejection and keeps its message. Redirects and
 * pages from other servers are malformed.
 */
function parseErrorReply({ status, body }: HttpReply): Answer<never> {
  const failure = failureSchema.safeParse(tryParseJson(body));
  if (!failure.success) return unknown("Malformed", `status ${status}`);
  return unknown("Refused", `status ${status}, ${excerpt(failure.data.message)}`);
}

function parseReadyReply(reply: Answer<HttpReply>): Answer<boolean> {
  if (!reply.known) return reply;
  const { status, body } = reply.value;
  if (body.length > 0) return unknown("Malformed", "unexpected response body");
  if (status === 200 || status === 503) return known(status === 200);
  return unknown("Malformed", `status ${status}`);
}
