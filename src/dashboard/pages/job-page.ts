import { childNames } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { jobChildNames, jobLabel } from "../../api/jetjob/labels-annotations-and-names.ts";
import { type JobLedger, ledgerKey, readJobLedger } from "../../jetjob/core/ledger/ledger.ts";
import { type KubeObject, resources } from "../../kube/resource-types.ts";
import type { KubeEvent } from "../../views/kubernetes-events.ts";
import type { EventView, Part } from "../api-types.ts";
import type { JobMessage, LiveView, LogLine } from "../job-api-types.ts";
import { createJobLogs, type LogSource } from "../sources/job-logs.ts";
import { awaitFirstList, type Watched, watchResource, withData } from "../sources/watch-resource.ts";
import type { Pod } from "../views/cluster-view.ts";
import { eventViews, isOfPredecessor, jetJobEventPattern } from "../views/event-views.ts";
import { engineJobView, jetJobView } from "../views/job-view.ts";
import { liveView } from "../views/live-view.ts";
import { engineJobPath, type JobAddress, jetJobPath } from "../views/page-paths.ts";
import { createPresenter, type Presenter } from "../views/presenter.ts";
import { type LocatedJob, loadTarget, locateJob } from "./locate-job.ts";
import {
  createChangeFilter,
  type PageContext,
  sessionMessage,
  watchEvents,
  watchMemberPods,
  watchStatefulSet,
} from "./page-parts.ts";

type Section<Data> = (job: LocatedJob, presenter: Presenter) => Part<Data>;

export function openJobPage(context: PageContext, address: JobAddress): () => JobMessage[] {
  const configMaps = watchChildren<ConfigMap>(context, address, "configMaps");
  const live = openLive(context, address);
  const logs = openLogs(context, address);
  const events = openEvents(context, address);
  const isChanged = createChangeFilter();
  const parts = (): JobMessage[] => {
    const job = locateJob(context, address);
    if ("state" in job) return everySection(job);
    // The page works without the ledgers, but waits for them if they may be read, because they have values to mask.
    const pending = awaitFirstList(configMaps);
    if (pending) return everySection(pending);
    const ledgers = readLedgers(configMaps);
    const presenter = createPresenter(job, context.api.commands, [...ledgers.values()]);
    const known = {
      jetJobs: unlessForbidden(context.catalog.current().jetJobs, job.jetJobs),
      ledgers: unlessForbidden(configMaps, ledgers),
    };
    const view = job.jetJob
      ? jetJobView({ job: job.jetJob, cluster: job.cluster, ledger: ledgers.get(address.name) }, presenter)
      : engineJobView(job.engineJob, { cluster: job.cluster, ...known }, presenter);
    return [
      { type: "job", part: withData(job.source, view) },
      { type: "live", part: live(job, presenter) },
      { type: "logs", part: logs(job, presenter) },
      { type: "events", part: events(job, presenter) },
    ];
  };
  return () => [sessionMessage(context), ...parts()].filter(isChanged);
}

function everySection(part: Part<never>): JobMessage[] {
  return (["job", "live", "logs", "events"] as const).map((type) => ({ type, part }));
}

type ConfigMap = KubeObject & { readonly data?: Readonly<Record<string, string>> };

/** A job that is opened by its ID may have been left by any JetJob of the namespace. */
function watchChildren<T>(context: PageContext, { page, namespace, name }: JobAddress, kind: "configMaps" | "pods") {
  const labelSelector = page === "jetJob" ? `${jobLabel.job}=${name}` : jobLabel.job;
  const dropJars = (child: KubeObject) => void Object.assign(child, { binaryData: undefined });
  const request = { resource: resources[kind], namespace, labelSelector, drop: dropJars };
  return watchResource<T>(context.api, request, context.notify, context.signal);
}

/** Returns the ledgers by the name of their JetJob. */
function readLedgers({ objects }: Watched<ConfigMap>): ReadonlyMap<string, JobLedger> {
  const entries = objects.list().flatMap(({ metadata, data }) => {
    const name = metadata.labels?.[jobLabel.job] ?? "";
    if (metadata.name !== jobChildNames(name).ledger) return [];
    const reading = readJobLedger(data?.[ledgerKey]);
    return reading.kind === "ledger" ? [[name, reading.ledger] as const] : [];
  });
  return new Map(entries);
}

const unlessForbidden = <T>({ state }: Watched<unknown>, value: T) => (state.state === "forbidden" ? undefined : value);

function openLive(context: PageContext, address: JobAddress): Section<LiveView> {
  let statefulSets: Watched<KubeObject> | undefined;
  const locate = () => {
    const job = locateJob(context, address);
    if ("state" in job || !job.cluster) return undefined;
    const { namespace, name } = job.cluster.metadata;
    statefulSets ??= watchStatefulSet(context, { namespace, name });
    if (statefulSets.state.state === "loading") return undefined;
    const target = loadTarget(job, statefulSets.objects.get(namespace, childNames(name).statefulSet));
    return "state" in target ? undefined : target;
  };
  const key = address.page === "jetJob" ? jetJobPath(address) : engineJobPath(address, address.id);
  const latest = context.loads.subscribe({ key, locate, notify: context.notify }, context.signal);
  return (job, presenter) => {
    const target = loadTarget(job);
    if ("state" in target) return target;
    const part = latest(target.owner);
    if (part.state === "ready") return { ...part, data: liveView(part.data, presenter) };
    if (part.state !== "disconnected") return part;
    return { ...part, message: presenter.mask(part.message), data: part.data && liveView(part.data, presenter) };
  };
}

function openLogs(context: PageContext, address: JobAddress): Section<readonly LogLine[]> {
  const logs = createJobLogs(context.api, context.notify, context.signal);
  const helpers = address.page === "jetJob" ? watchChildren<Pod>(context, address, "pods") : undefined;
  let members: Watched<Pod> | undefined;
  return ({ cluster, jetJob, engineJob }, { maskWith }) => {
    members ??= watchMemberPods(context, { ...address, name: jetJob?.spec.cluster ?? address.name });
    if (members.state.state !== "ready" && members.state.state !== "disconnected") return members.state;
    const sources = (pods: Watched<Pod> | undefined, source: LogSource["source"]) =>
      (pods?.objects.list() ?? []).map((pod) => ({ pod, source }));
    const { id = "", name = id } = engineJob ?? {};
    const job = jetJob ?? { metadata: { name }, status: { jobId: id } };
    logs.follow(job, [...sources(members, "member"), ...sources(helpers, "helper")]);
    const part = logs.read();
    const lines = "data" in part ? (part.data ?? []) : [];
    const mask = maskWith(
      variablesInPods(logs.pods(), [...(cluster?.spec.env ?? []), ...(jetJob?.spec.pod?.env ?? [])]),
    );
    const masked = lines.map((line) => ({ ...line, text: mask(line.text) }));
    return withData(members.state.state === "ready" ? part : members.state, masked);
  };
}

/** Returns the user's variables as the pods have them, because a pod keeps the old value after an edit of the spec. */
function variablesInPods(pods: readonly Pod[], declared: readonly { readonly name: string }[]) {
  const containers = pods.flatMap(({ spec }) => spec.containers);
  return containers.flatMap(({ env = [] }) => env.filter(({ name }) => declared.some((each) => each.name === name)));
}

/** A job without a JetJob has no events of its own, so those of its cluster that mention it are shown. */
function openEvents(context: PageContext, address: JobAddress): Section<readonly EventView[]> {
  const { page, namespace, name } = address;
  const pattern = page === "jetJob" ? jetJobEventPattern(name) : new RegExp(`^JetCluster/${name}$`);
  const events = watchEvents(context, namespace, pattern);
  return ({ engineJob, jetJob }, presenter) => {
    // @anyText The page shows every event that mentions the job's ID.
    const isAboutJob = (event: KubeEvent) =>
      engineJob ? (event.message ?? "").includes(engineJob.id) : !isOfPredecessor(event, jetJob);
    return withData(events.state(), eventViews(events.list().filter(isAboutJob), presenter));
  };
}
