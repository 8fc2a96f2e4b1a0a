import { X509Certificate } from "node:crypto";
import { createServer, type Socket } from "node:net";
import { TLSSocket, type Server as TlsServer } from "node:tls";
import { intField, longField } from "../../../src/engine/protocol/message-field-codec.ts";
import { serveClient } from "../../../test/fake-enterprise/client-protocol.ts";
import { type Job, newFacts } from "../../../test/fake-enterprise/facts.ts";
import { readProtocolHeader } from "../../../test/fake-enterprise/listener.ts";
import { Member } from "../../../test/fake-enterprise/member.ts";
import { createRest } from "../../../test/fake-enterprise/rest.ts";
import type { Reply } from "../../../test/unit/engine/fake-member.ts";
import { metricsBlob } from "../../../test/unit/engine/metrics/metrics-blob-fixture.ts";
import { createTlsServer, type TlsFiles } from "./scale-tls.ts";

/** The fake members of one JetCluster. */
interface Engine {
  readonly members: Map<string, MemberEndpoint>;
  readonly clusterId: string;
  readonly replies: Map<number, Reply>;
  tls?: TlsServer;
}

interface MemberEndpoint {
  readonly engine: Engine;
  readonly member: Member;
  readonly sockets: Set<Socket>;
  readonly rest: ReturnType<typeof createRest>;
}

const emptyStateMetrics = [
  { prefix: "map", metric: "ownedEntryCount", subject: "__jet.records", value: 1 },
  { prefix: "runtime", metric: "maxMemory", subject: "", value: 1e9 },
  { prefix: "runtime", metric: "usedMemory", subject: "", value: 1e8 },
];

const metricsRequest = 0x200100;

function metricsReply(ofAgent: Readonly<Record<string, number>>): Reply {
  const more = Object.entries(ofAgent).map(([metric, value]) => ({
    prefix: "jetOperator",
    metric,
    subject: "",
    value,
  }));
  return { fixed: [longField(1n)], fields: [[metricsBlob([...emptyStateMetrics, ...more])], longField(1n)] };
}

/** The responses of an empty engine to the state size queries: metrics, distributed objects and configuration. */
const sizeReplies = new Map<number, Reply>([
  [metricsRequest, metricsReply({})],
  [0x000800, { fields: [[]] }],
  [0x200500, { fields: [Buffer.from("<hazelcast></hazelcast>")] }],
  // The system properties, with the agent's report on splits.
  [0x200a00, { fields: [[Buffer.from("jetoperator.splitReport"), Buffer.from('{"isMerging":false,"suspects":[]}')]] }],
  // The writes and the counts of the partition markers.
  [0x012c00, {}],
  [0x020100, {}],
  [0x012a00, { fixed: [intField(271)] }],
  [0x020a00, { fixed: [intField(271)] }],
]);

/**
 * Serves the fake engines of thousands of clusters from one process. Members agree on membership instantly, so that
 * only the operator takes time.
 */
export class FakeEngines {
  readonly #engines = new Map<string, Engine>();
  readonly #seats = new Map<string, MemberEndpoint>();
  readonly #jobs: Job[];

  /** @param jobs the number of jobs running in each cluster */
  constructor(jobs: number) {
    this.#jobs = Array.from({ length: jobs }, (_, index) => runningJob(index + 1));
    // One listener serves all addresses of the benchmark's private network. A listener per member would use most of the
    // process's file descriptors.
    createServer((socket) => this.#accept(socket)).listen({ host: "0.0.0.0", port: 5701, backlog: 4_096 });
  }

  #accept(socket: Socket): void {
    const tls = this.#seats.get(socket.localAddress ?? "")?.engine.tls;
    if (tls) tls.emit("connection", socket.setNoDelay());
    else this.#serve(socket);
  }

  #serve(socket: Socket): void {
    socket.on("error", () => undefined);
    const endpoint = this.#seats.get(socket.localAddress ?? "");
    if (!endpoint) {
      if (socket instanceof TLSSocket) socket.destroy();
      else socket.resetAndDestroy();
      return;
    }
    endpoint.sockets.add(socket.on("close", () => endpoint.sockets.delete(socket)));
    readProtocolHeader(socket, (greeting) => {
      socket.unshift(Buffer.from(greeting));
      if (greeting === "CP2") serveClient(endpoint.member, socket.setNoDelay(), endpoint.engine.replies);
      else endpoint.rest.emit("connection", socket);
    });
  }

  #engineOf(cluster: string): Engine {
    return this.#engines.getOrInsertComputed(cluster, () => ({
      members: new Map(),
      clusterId: crypto.randomUUID(),
      replies: new Map(sizeReplies),
    }));
  }

  /** The members then accept only TLS, and report the generation of these settings. */
  applyTlsFiles(cluster: string, files: TlsFiles): void {
    const engine = this.#engineOf(cluster);
    engine.tls ??= createTlsServer(files, (socket) => this.#serve(socket));
    const tlsCertificateExpiry = new X509Certificate(files.cert).validToDate.getTime();
    engine.replies.set(metricsRequest, metricsReply({ tlsGeneration: files.generation, tlsCertificateExpiry }));
  }

  /** Adds a member at this address to the membership view of its cluster. */
  join(cluster: string, host: string): void {
    const engine = this.#engineOf(cluster);
    const member = new Member(
      {
        clusterName: cluster,
        host,
        port: 5701,
        discovery: { kind: "list", hosts: [] },
        persistence: undefined,
        restGroups: new Set(["HEALTH_CHECK", "CLUSTER_READ", "CLUSTER_WRITE"]),
        gracefulSeconds: 600,
        heartbeatSeconds: 60,
        joinSeconds: 0,
      },
      () => undefined,
    );
    const actions = { shutdown: () => undefined, shutdownAll: async () => undefined };
    const rest = createRest(member, actions, true);
    const endpoint = { engine, member, rest, sockets: new Set<Socket>() };
    engine.members.set(host, endpoint);
    this.#seats.set(host, endpoint);
    syncMembership(engine, this.#jobs);
  }

  /** Stops serving this address and removes the member from the view of the other members. */
  leave(cluster: string, host: string): void {
    const engine = this.#engines.get(cluster);
    for (const socket of this.#seats.get(host)?.sockets ?? []) socket.destroy();
    this.#seats.delete(host);
    if (engine?.members.delete(host)) syncMembership(engine, this.#jobs);
  }
}

/** Returns a job that takes a small snapshot every ten seconds. */
function runningJob(number: number): Job {
  const submittedAt = Date.now();
  const intervalMillis = 10_000;
  return {
    id: String(number).padStart(16, "0"),
    name: `job-${number}`,
    status: "RUNNING",
    guarantee: "EXACTLY_ONCE",
    protection: true,
    quorum: 2,
    executed: true,
    emitted: 0,
    executions: [],
    resumes: 0,
    submittedAt,
    intervalMillis,
    get snapshot() {
      const id = Math.floor((Date.now() - submittedAt) / intervalMillis);
      const at = submittedAt + id * intervalMillis;
      return { id, value: id, startedAt: at, endedAt: at, keys: 1 };
    },
  };
}

function syncMembership({ members, clusterId }: Engine, jobs: Job[]): void {
  const all = [...members.values()].map(({ member }) => member);
  const [first] = all;
  if (!first) return;
  const version = (first.facts?.version ?? 0) + 1;
  const facts = { ...newFacts(clusterId, first.self), version, listVersion: version, members: all.map((m) => m.self) };
  for (const member of all) {
    member.phase = "Joined";
    member.take({ ...facts, jobs });
  }
}
