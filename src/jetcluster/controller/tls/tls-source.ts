/**
 * Keeps a cluster's certificates and TLS settings current, and gives the planner the result. This happens during the
 * observation, because the operator needs its certificate to query the members, and a renewal must not wait for any step.
 */

import type { V1ConfigMap } from "@kubernetes/client-node";
import { childNames, fieldManager, finalizer, port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { TlsReportReader } from "../../../engine/metrics/read-tls-report.ts";
import type { TlsReport } from "../../../hazelcast/agent/tls-report.ts";
import type { Expectations } from "../../../kube/cache/expectations.ts";
import type { Informer } from "../../../kube/cache/informer.ts";
import type { KubeClient } from "../../../kube/client/client.ts";
import { createApplier } from "../../../kube/client/server-side-apply.ts";
import { ApiError, ConflictError } from "../../../kube/errors.ts";
import type { Logger } from "../../../observability/logger.ts";
import { tlsSecret } from "../../core/desired/tls/tls-secret.ts";
import { type ClusterContext, clusterContext } from "../../core/model/cluster-context.ts";
import { clientAccess } from "../../core/model/membership/when-clients-may-connect.ts";
import type { Observation } from "../../core/model/observation.ts";
import { observedLedger } from "../../core/model/observed-ledger.ts";
import { belongsTo } from "../../core/model/pods/belongs-to-jetcluster.ts";
import { runningClusterName } from "../../core/model/spec/stop-or-restart-needed.ts";
import {
  dueHolders,
  identity,
  isRenewalDue,
  issuedNow,
  serverName,
  surplusSecrets,
} from "../../core/model/tls/certificate-holders.ts";
import { needsTlsFiles, podsBehind, targetStage } from "../../core/model/tls/members-and-tls.ts";
import { knownAuthorities, nextQuietSince, nextTlsSettings } from "../../core/model/tls/next-tls-settings.ts";
import type { TlsFacts } from "../../core/model/tls/tls-facts.ts";
import { readTlsRecord, type TlsRecord } from "../../core/model/tls/tls-record.ts";
import { areUserAuthoritiesChanging } from "../../core/model/tls/user-authorities.ts";
import { ledgerReadable, notPaused } from "../../core/plan/checks/preconditions.ts";
import { type FileRefreshState, refreshMountedFiles } from "../apply/refresh-mounted-files.ts";
import type { TerminationState } from "../loss/instruct-deleted-members.ts";
import { type MemberPortState, verdictOfAnsweringMember } from "../network/test-member-port.ts";
import { tlsTiming } from "../timing.ts";
import { type Authority, openAuthority } from "./certificate-authority.ts";
import type { OperatorCredentials } from "./operator-credentials.ts";
import { areReportsAwaited } from "./report-schedule.ts";
import type { RootKeySource } from "./root-key.ts";
import { deleteSecret, hasSecret, putRecord, putSecret, type TlsWriter } from "./write-tls-objects.ts";

export interface TlsState extends MemberPortState, FileRefreshState, Pick<TerminationState, "lastPods"> {
  readonly expectations: Expectations;
  tls?: Memory | undefined;
}

/** The times that end in `At` are monotonic, except `issuedAt`. */
interface Memory {
  access?: {
    readonly scope: string;
    readonly authority: Authority;
    readonly trusted: string;
    readonly issuedAt: number;
  };
  keyProblem?: string | undefined;
  secretProblem?: string | undefined;
  /** By pod UID and the start of its container. */
  reports: ReadonlyMap<string, { readonly report: TlsReport | undefined; readonly readAt: number }>;
  quietSince?: number | undefined;
  /** The Secrets as they were issued while the record could not be written. Each pass would issue them again otherwise. */
  unrecorded?: TlsRecord["secrets"] | undefined;
  secretsCheckedAt: number;
  dueAt: number;
}

type Members = Pick<Observation, "cluster" | "statefulSet" | "pods" | "now">;

export interface TlsSource {
  /** Gives the engine clients the operator's certificate for this cluster. */
  prepare(state: TlsState, cached: Members): Promise<void>;
  /** @returns undefined if the cluster has nothing to do with TLS */
  observe(state: TlsState, observation: Observation, signal: AbortSignal): Promise<TlsFacts | undefined>;
  /** Whether an idle cluster needs a reconcile. No event announces a deleted Secret or a member's report. */
  isDue(state: TlsState): boolean;
}

export interface TlsDependencies {
  readonly client: KubeClient;
  readonly log: Pick<Logger, "info">;
  readonly configMaps: Pick<Informer<V1ConfigMap>, "get">;
  readonly rootKey: RootKeySource;
  /** The simulation replaces it, because keys take too long to generate. */
  readonly openAuthority?: typeof openAuthority;
  readonly credentials: Pick<OperatorCredentials, "set" | "expectMembers">;
  readonly readReport: TlsReportReader;
  /** If false, the network test counts as ended without a result. */
  readonly testsNetwork: boolean;
  /** Returns monotonic time in milliseconds. */
  readonly elapsed: () => number;
}

export function createTlsSource(deps: TlsDependencies): TlsSource {
  const applier = createApplier(deps.client, fieldManager);
  return {
    prepare: (state, cached) => prepare(deps, state, cached),
    async observe(state, observation, signal) {
      const { tls: memory } = state;
      if (!memory) return undefined;
      const context = clusterContext(observation);
      const writer = { client: deps.client, applier, cluster: context.cluster, signal };
      const facts = await synchronize({ deps, state, memory, context, writer });
      memory.dueAt =
        deps.elapsed() + (facts && isSettled(context, facts) ? tlsTiming.idleMillis : tlsTiming.changeMillis);
      return facts;
    },
    isDue: ({ tls }) => tls !== undefined && deps.elapsed() >= tls.dueAt,
  };
}

function findRecord({ configMaps }: TlsDependencies, { cluster: { metadata } }: Members) {
  const configMap = configMaps.get(metadata.namespace, childNames(metadata.name).tlsConfig);
  const stored = configMap && belongsTo(metadata, configMap) ? readTlsRecord(configMap.data) : undefined;
  return { configMap, isNewer: stored === "Newer", record: stored === "Newer" ? undefined : stored };
}

async function prepare(deps: TlsDependencies, state: TlsState, cached: Members): Promise<void> {
  const { cluster, now } = cached;
  const { record, isNewer } = findRecord(deps, cached);
  if (!record && !needsTlsFiles(cached)) {
    if (state.tls) state.tls = undefined;
    return;
  }
  state.tls ??= { reports: new Map(), secretsCheckedAt: Number.NEGATIVE_INFINITY, dueAt: 0 };
  const memory = state.tls;
  if (isNewer) {
    memory.keyProblem = "a newer operator has written the cluster's TLS settings, so that one must run again";
    return;
  }
  const { firstUid, authorities: known } = knownAuthorities(cluster, record);
  const scope = `${state.key}/${firstUid}`;
  const { access } = memory;
  const isCurrent = access?.scope === scope && access.trusted === known.join("") && !isRenewalDue(access.issuedAt, now);
  memory.keyProblem = await problemOf("the operator's root key", async () => {
    if (isCurrent) return;
    const authority = await (deps.openAuthority ?? openAuthority)(await deps.rootKey(), scope, known);
    const { certificate: cert, key } = await authority.issue({ uri: identity(cluster, "operator") }, now);
    const ca = [...new Set([authority.certificate, ...known])];
    deps.credentials.set(state, { cert, key, ca, servername: serverName(cluster) });
    memory.access = { scope, authority, trusted: known.join(""), issuedAt: now };
  });
  deps.credentials.expectMembers(state, addressesWithTls(state, cached));
}

/** The member of a pod that was deleted with force may still run. The operator asks it to leave, and looks for it before a restore. */
function addressesWithTls({ lastPods }: TlsState, cached: Members): string[] {
  const pods = [...(lastPods?.pods ?? []), ...cached.pods].filter(({ hasTls }) => hasTls);
  const recorded = cached.statefulSet?.hasTls ? (observedLedger(cached)?.memberPods ?? []) : [];
  return [...pods, ...recorded].flatMap(({ address }) => address ?? []);
}

interface Pass {
  readonly deps: TlsDependencies;
  readonly state: TlsState;
  readonly memory: Memory;
  readonly context: ClusterContext;
  readonly writer: TlsWriter;
}

async function synchronize(pass: Pass): Promise<TlsFacts | undefined> {
  const { deps, state, memory, context, writer } = pass;
  const { configMap, record } = findRecord(deps, context);
  const authority = memory.keyProblem === undefined ? memory.access?.authority : undefined;
  const reports = await readReports(pass, record);
  const network = deps.testsNetwork ? verdictOfAnsweringMember(state, context) : "Inconclusive";
  const before = { record, reports, network, hasAuthority: authority !== undefined, problem: memory.keyProblem };
  if (!authority || !mayWrite(context, record)) return before;
  memory.quietSince = nextQuietSince(context, before, memory.quietSince);
  const settings = nextTlsSettings(context, before, {
    authority: authority.certificate,
    quietSince: memory.quietSince,
    hasClientPolicy: state.memberPortTest?.hasClientPolicy,
  });
  // The kubelet updates none of a member's TLS files while its Secret is missing.
  if (record && settings.generation !== record.generation && !memory.unrecorded && memory.secretProblem === undefined)
    memory.secretsCheckedAt = Number.NEGATIVE_INFINITY;
  const secrets = memory.unrecorded ?? settings.secrets;
  const next = await updateSecrets(pass, authority, { ...before, record: { ...settings, secrets } });
  memory.unrecorded = next.secrets;
  const isFinished = !needsTlsFiles(context) && Object.keys(next.secrets).length === 0;
  const problem = await problemOf(`the ConfigMap ${childNames(context.cluster.metadata.name).tlsConfig}`, async () => {
    const written = await putRecord(writer, isFinished ? undefined : next, configMap);
    if (written) state.expectations.expect(written);
  });
  if (problem !== undefined) return { ...before, problem };
  memory.unrecorded = undefined;
  if (isFinished) return undefined;
  await refreshSettings(pass, { ...before, record: next });
  return { ...before, record: next, problem: memory.secretProblem };
}

/** A member that has started since the change, and has not reported yet, most likely has it. */
function refreshSettings({ deps, state, context, writer }: Pass, tls: TlsFacts & { record: TlsRecord }) {
  const { generation } = tls.record;
  const pods = podsBehind(context, tls).filter(
    ({ name, startedAt = 0 }) => tls.reports.has(name) || startedAt < generation,
  );
  const { namespace } = context.cluster.metadata;
  const refresh = { subject: "tls", version: String(generation), namespace, pods, now: context.now };
  return refreshMountedFiles({ ...deps, signal: writer.signal }, state, refresh);
}

/** A deletion needs the Secrets for its last save, unless the garbage collector is already deleting or orphaning the children. */
function mayWrite(context: ClusterContext, record: TlsRecord | undefined): boolean {
  if (ledgerReadable(context)) return false;
  if (!context.deleting) return !notPaused(context);
  return record !== undefined && context.cluster.metadata.finalizers?.includes(finalizer) === true;
}

function isSettled(context: ClusterContext, tls: TlsFacts): boolean {
  if (tls.record && areUserAuthoritiesChanging(tls.record)) return false;
  const isApplied =
    tls.record?.stage === targetStage(context.cluster.spec, tls.record) && podsBehind(context, tls).length === 0;
  return isApplied && tls.problem === undefined && ![...tls.reports.values()].some(({ rejectsFiles }) => rejectsFiles);
}

/** A save would count the connection as a client's, so the last reports stand once it may begin. */
async function readReports({ deps, memory, context, writer }: Pass, record: TlsRecord | undefined) {
  const { ledger, membersByPodUid, cluster } = context;
  const isSaving =
    ledger?.operation?.kind === "Stop" &&
    ledger.operation.step !== "SuspendingJobs" &&
    clientAccess(ledger) === "closed";
  const changeMillis = areReportsAwaited(record, context.now) ? tlsTiming.awaitedMillis : tlsTiming.changeMillis;
  const read = async ({ name, uid, startedAt, address: host }: ClusterContext["pods"][number]) => {
    const id = `${uid} ${startedAt}`;
    const last = memory.reports.get(id);
    const isFinal =
      record?.stage === targetStage(cluster.spec, record) &&
      last?.report?.generation === record.generation &&
      !last.report.rejectsFiles;
    const isFresh = last && deps.elapsed() - last.readAt < (isFinal ? tlsTiming.idleMillis : changeMillis);
    if (isSaving || isFresh) return { name, id, entry: last };
    if (host === undefined || !membersByPodUid.get(uid)?.known) return { name, id, entry: undefined };
    const readAt = deps.elapsed();
    const target = { address: { host, port: port.member }, clusterName: runningClusterName(context) };
    return { name, id, entry: { readAt, report: await deps.readReport(target, writer.signal) } };
  };
  const found = await Promise.all(context.pods.filter(({ hasTls }) => hasTls).map(read));
  memory.reports = new Map(found.flatMap(({ id, entry }) => (entry ? [[id, entry]] : [])));
  return new Map(found.flatMap(({ name, entry }) => (entry?.report ? [[name, entry.report]] : [])));
}

/** A Secret that is refused holds up neither the others nor the settings, which may have to shut a client out. */
async function updateSecrets(
  pass: Pass,
  authority: Authority,
  tls: TlsFacts & { record: TlsRecord },
): Promise<TlsRecord> {
  const { deps, memory, context } = pass;
  const { cluster } = context;
  const isCheckDue = deps.elapsed() - memory.secretsCheckedAt >= tlsTiming.secretCheckMillis;
  if (memory.secretProblem !== undefined && !isCheckDue) return tls.record;
  const signal = AbortSignal.any([pass.writer.signal, AbortSignal.timeout(tlsTiming.secretsMillis)]);
  const writer = { ...pass.writer, signal };
  const secrets = { ...tls.record.secrets };
  const record = { ...tls.record, secrets };
  const problems: (string | undefined)[] = [];
  const attempt = async (name: string, write: () => Promise<void>) =>
    problems.push(await problemOf(`the Secret ${name}`, write));
  const isNeeded = needsTlsFiles(context);
  for (const name of isNeeded ? surplusSecrets(cluster, record) : Object.keys(secrets))
    await attempt(name, () => deleteSecret(writer, name).then(() => void delete secrets[name]));
  for (const name of isCheckDue ? Object.keys(secrets) : [])
    await attempt(name, () => hasSecret(writer, name).then((exists) => void (exists || delete secrets[name])));
  const members = podsBehind(context, tls).length === 0 ? "Current" : "Behind";
  for (const holder of isNeeded ? dueHolders(context, record, members) : []) {
    await attempt(holder.secret, async () => {
      const subject = { uri: holder.uri, serverName: holder.kind === "member" ? serverName(cluster) : undefined };
      await putSecret(writer, tlsSecret(cluster, record, holder, await authority.issue(subject, context.now)));
      secrets[holder.secret] = issuedNow(context, record);
    });
  }
  memory.secretProblem = problems.find((problem) => problem !== undefined);
  if (isCheckDue) memory.secretsCheckedAt = deps.elapsed();
  return record;
}

/**
 * A failure must not fail the reconcile, because the cluster may have to be stopped or repaired meanwhile. Secrets can
 * fail while all other objects work, for example during an outage of the service that encrypts them.
 * @throws ConflictError, after which the reconcile must start again from the current record
 */
async function problemOf(subject: string, action: () => Promise<void>): Promise<string | undefined> {
  try {
    await action();
    return undefined;
  } catch (error) {
    if (error instanceof ConflictError || !(error instanceof Error)) throw error;
    return `${subject}: ${(error instanceof ApiError && error.serverMessage) || error.message}`;
  }
}
