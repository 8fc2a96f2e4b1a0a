/** Reads the graph and the metrics of a job from a member, but only while a page of that job is open. */

import { toAnswer } from "../../engine/jobs/client.ts";
import { readJobGraph } from "../../engine/jobs/read-job-graph.ts";
import { readJobSample } from "../../engine/metrics/read-job-sample.ts";
import type { ProtocolSession } from "../../engine/protocol/authenticated-session.ts";
import type { JobGraph } from "../../hazelcast/job-graph.ts";
import { appendSample, computeJobLoad } from "../../hazelcast/job-load.ts";
import type { JobSample } from "../../hazelcast/job-sample.ts";
import { type Clock, sleep, systemClock } from "../../kube/clock.ts";
import { createMemberTunnel, type ForwardPort, type Member, type MemberTunnel } from "../../tunnel/member-tunnel.ts";
import type { CommandFormatter } from "../../views/suggested-commands.ts";
import type { Part } from "../api-types.ts";
import { assessLiveLoad, type TimedLoad } from "../views/backlog.ts";
import type { LoadReading } from "../views/live-view.ts";
import { explainFailure, type Failure } from "./explain-failure.ts";

export interface LoadTarget {
  readonly jobId: string;
  /** The UID of the JetJob. A new one of the same name does not inherit the history. */
  readonly owner?: string | undefined;
  /** The members that can be asked, in order of preference. There is at least one. */
  readonly members: readonly Member[];
}

interface LoadSubscription {
  /** Identifies the job across its revisions. Pages with the same key share one connection and one history. */
  readonly key: string;
  /** Called before each reading. It returns undefined while there is nothing to read. */
  locate(): LoadTarget | undefined;
  notify(): void;
}

export interface LoadMonitors {
  /** Monitors a job until the signal aborts, and returns a function that gives the latest reading for an owner. */
  subscribe(subscription: LoadSubscription, signal: AbortSignal): (owner: LoadTarget["owner"]) => Part<LoadReading>;
}

const intervalMillis = 5_000;
/** How often `locate` is called while there is nothing to read. It reads only caches. */
const idleMillis = 500;
const historyMillis = 15 * 60_000;
/** The number of jobs whose history is kept after their last page was closed. */
const maxIdleMonitors = 20;

interface Monitor {
  readonly subscriptions: Set<LoadSubscription>;
  polling: AbortController;
  part: Part<LoadReading>;
  job: { readonly id: string; readonly graph: JobGraph; samples: JobSample[] } | undefined;
  owner?: string | undefined;
  history: readonly TimedLoad[];
}

export function createLoadMonitors(
  forward: ForwardPort,
  commands: CommandFormatter,
  clock: Clock = systemClock,
): LoadMonitors {
  const monitors = new Map<string, Monitor>();
  const forgetOldest = () => {
    const idle = [...monitors].filter(([, { subscriptions }]) => subscriptions.size === 0);
    for (const [key] of idle.slice(0, -maxIdleMonitors)) monitors.delete(key);
  };
  return {
    subscribe(subscription, signal) {
      const monitor = monitors.get(subscription.key) ?? createMonitor();
      // Inserting the key again keeps the map in order of use.
      monitors.delete(subscription.key);
      monitors.set(subscription.key, monitor);
      if (monitor.subscriptions.add(subscription).size === 1) {
        monitor.polling = new AbortController();
        void poll(monitor, createMemberTunnel(forward, monitor.polling.signal), { commands, clock });
      }
      signal.addEventListener("abort", () => {
        monitor.subscriptions.delete(subscription);
        if (monitor.subscriptions.size > 0) return;
        monitor.polling.abort();
        monitor.part = { state: "loading" };
        forgetOldest();
      });
      return (owner) => (owner === monitor.owner ? monitor.part : { state: "loading" });
    },
  };
}

function createMonitor(): Monitor {
  const polling = new AbortController();
  return { subscriptions: new Set(), polling, part: { state: "loading" }, job: undefined, history: [] };
}

const lastReading = ({ part }: Monitor) => ("data" in part ? part.data : undefined);

function forgetPreviousOwner(monitor: Monitor, { owner }: LoadTarget): void {
  if (monitor.owner === owner) return;
  monitor.owner = owner;
  monitor.history = [];
  monitor.part = { state: "loading" };
}

async function poll(
  monitor: Monitor,
  tunnel: MemberTunnel,
  { commands, clock }: { readonly commands: CommandFormatter; readonly clock: Clock },
): Promise<void> {
  const { signal } = monitor.polling;
  let failures = 0;
  while (!signal.aborted) {
    const began = clock.monotonic();
    const target = [...monitor.subscriptions][0]?.locate();
    // Each failure moves on to the next member.
    const member = target?.members[failures % target.members.length];
    if (target && member) {
      forgetPreviousOwner(monitor, target);
      const read = (session: ProtocolSession) => takeReading(monitor, session, { ...target, member }, clock);
      const part = await askMember(tunnel, member, read, commands);
      if (signal.aborted) return;
      if (part.state === "disconnected") failures += 1;
      monitor.part = part.state === "disconnected" ? { ...part, data: lastReading(monitor) } : part;
      for (const { notify } of monitor.subscriptions) notify();
    } else {
      monitor.part = { state: "loading" };
    }
    const pause = Math.max(idleMillis, member ? intervalMillis - (clock.monotonic() - began) : 0);
    await sleep(clock, pause, signal).catch(() => undefined);
  }
}

async function askMember(
  tunnel: MemberTunnel,
  member: Member,
  read: (session: ProtocolSession) => Promise<Part<LoadReading>>,
  commands: CommandFormatter,
): Promise<Part<LoadReading>> {
  try {
    const answer = await toAnswer(() => tunnel.use(member, read));
    if (answer.known) return answer.value;
    return {
      state: "disconnected",
      message: `The member ${member.pod} did not return the job's measurements (${answer.reason}).`,
      remedy: "The dashboard keeps trying. If this lasts, check the page of the job's cluster.",
    };
  } catch (error) {
    // A WebSocket begins with a GET request, and newer API servers also require `create`.
    const access = { verbs: ["get", "create"], resource: "pods/portforward", namespace: member.namespace };
    return explainFailure(error, access, commands);
  }
}

/** The members cannot tell a job that has ended from one that is still to be restored. */
const noGraph: Failure = {
  state: "unavailable",
  message: "The members have no graph of this job.",
  remedy: "The graph appears when the job runs.",
};

async function takeReading(
  monitor: Monitor,
  session: ProtocolSession,
  { jobId, member }: LoadTarget & { readonly member: Member },
  clock: Clock,
): Promise<Part<LoadReading>> {
  if (monitor.job?.id !== jobId) {
    const graph = await readJobGraph(session, jobId);
    if (!graph) return noGraph;
    monitor.job = { id: jobId, graph, samples: [] };
  }
  const { job } = monitor;
  const sample = await readJobSample(session, jobId);
  job.samples = sample ? appendSample(job.samples, sample) : [];
  const load = computeJobLoad(job.graph, job.samples);
  const atMillis = clock.wall();
  const recent = monitor.history.filter((each) => each.atMillis > atMillis - historyMillis);
  const history = load ? [...recent, { atMillis, load }] : recent;
  monitor.history = history;
  const verdict = load && assessLiveLoad(history, lastReading(monitor)?.verdict);
  return { state: "ready", data: { member: member.pod, graph: job.graph, load, sample, verdict, history } };
}
