import { findCondition } from "../api/common/condition-and-blocker-entries.ts";
import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../api/jetjob/jet-job.ts";
import { TransportError } from "../kube/errors.ts";
import { findObstacles, hasJobsOnHold } from "../views/blockers-and-risks.ts";
import { findJetJobObstacles } from "../views/jet-job-summaries.ts";
import type { Session } from "./api-server-session.ts";
import { parseDurationFlag } from "./arguments.ts";
import { createProgressPrinter, poll } from "./backup/poll-and-print-progress.ts";
import type { Invocation, Options } from "./command-definition.ts";
import { Refused, UsageError } from "./errors.ts";
import { isJetJob, objectTitle, readCluster } from "./fetch-clusters.ts";
import { readJetJob } from "./jetjob/fetch-jet-jobs.ts";
import { type EditResult, printEditResult } from "./print-patch-result.ts";
import { hasRestarted } from "./restart-progress.ts";

export const waitOptions = {
  wait: { type: "boolean", description: "wait until the operator has finished" },
  timeout: { type: "string", value: "TIME", description: "time limit of --wait, or 0 for none; default: 1h" },
} as const satisfies Options;

type Goal = "stopped" | "started" | "restarted";

const waitingForOperator = "Waiting for the operator.";

/**
 * Validates the flags, so call it before the edit.
 * @param warningsAbout is applied to each status during the wait, and each new warning is printed
 * @returns a function that prints the result of the edit and, with `--wait`, waits for the goal or throws Refused
 */
export function prepareWait(
  call: Invocation<typeof waitOptions>,
  goal: Goal,
  warningsAbout: (cluster: JetCluster) => string[] = () => [],
) {
  const { wait, timeout = "1h" } = call.optionValues;
  if (!wait && call.optionValues.timeout !== undefined) throw new UsageError(`--timeout=${timeout} needs --wait`);
  const limitMillis = parseDurationFlag("timeout", timeout);
  return async (session: Session, edit: EditResult): Promise<number> => {
    if (!wait) return printEditResult(call, { ...edit, notes: [...edit.notes, waitNote(session, edit.object, goal)] });
    await printEditResult(call, edit);
    const show = createProgressPrinter(call.terminal);
    const title = objectTitle(edit.object);
    const warned = new Set(edit.notes);
    // @anyText A warning is printed only once.
    const warn = (cluster: JetCluster) => {
      const warnings = [...warningsAbout(cluster), ...(goal === "stopped" ? [] : jobsOnHoldNotice(session, cluster))];
      for (const warning of warnings.filter((each) => !warned.has(each))) {
        warned.add(warning);
        show(warning);
      }
    };
    const began = performance.now();
    await poll(session, async (waitedMillis) => {
      const pending = await describePending(session, edit.object, goal, warn);
      if (pending === undefined) return true;
      show(pending);
      if (Math.max(waitedMillis, performance.now() - began) < limitMillis) return undefined;
      throw new Refused(`${title} has not ${goal} within ${timeout}, and the request remains in effect: ${pending}`);
    });
    if (!call.json) await call.terminal.print(`${title}: ${goal}\n`);
    return 0;
  };
}

/** It appears with Ready, so that the progress of the start does not bury it. */
function jobsOnHoldNotice(session: Session, cluster: JetCluster): string[] {
  const isUp = findCondition(cluster, "Ready")?.status === "True" || runsWithoutSomePods(cluster);
  return isUp && hasJobsOnHold(cluster) ? [describeJobsOnHold(session, cluster)] : [];
}

export function describeJobsOnHold(session: Session, { metadata: { namespace, name } }: JetCluster): string {
  return `The jobs stay suspended. To resume them: ${session.plugin(`accept ${name} resume-jobs -n ${namespace}`)}`;
}

/** @returns what the object waits for, or undefined if it has reached the goal */
async function describePending(
  session: Session,
  edited: JetCluster | JetJob,
  goal: Goal,
  warn: (cluster: JetCluster) => void,
): Promise<string | undefined> {
  try {
    const object = await (isJetJob(edited) ? readJetJob : readCluster)(session, edited.metadata.name);
    if (Boolean(object.spec.suspend) !== (goal === "stopped")) {
      throw new Refused(`${objectTitle(object)} has not ${goal}, because spec.suspend was changed in the meantime`);
    }
    if (object.status?.observedGeneration !== object.metadata.generation) return waitingForOperator;
    if (!isJetJob(object)) warn(object);
    const isDone = goal === "restarted" ? await hasRestarted(session, edited, object) : hasReached(object, goal);
    return isDone ? undefined : describeWait(session, object, goal);
  } catch (error) {
    if (error instanceof TransportError) return "The API server does not respond.";
    throw error;
  }
}

function describeWait(session: Session, object: JetCluster | JetJob, goal: Goal): string {
  const ready = findCondition(object, "Ready");
  if (goal === "restarted" && ready?.status === "True") {
    return (isJetJob(object) ? undefined : object.status?.pendingTemplate?.reason) ?? waitingForOperator;
  }
  const obstacles = isJetJob(object) ? findJetJobObstacles(object) : findObstacles(object);
  // No goal waits for the backups.
  const obstacle = obstacles.find(({ source }) => source !== "BackedUp");
  const observed = obstacle?.observed ?? ready?.message ?? waitingForOperator;
  const needsUser = findCondition(object, "Stalled")?.status === "True";
  return needsUser ? `${observed}; for the remedy: ${commandAbout(session, "why", object)}` : observed;
}

/** A cluster that lacks a pod starts on the others, and does not become Ready. */
export function runsWithoutSomePods(cluster: JetCluster): boolean {
  const { operation, quorum } = cluster.status ?? {};
  const hasQuorum = quorum !== undefined && quorum.live >= quorum.needed;
  return findCondition(cluster, "Ready")?.reason === "PodsNotReady" && !operation && hasQuorum;
}

function commandAbout(session: Session, command: string, object: JetCluster | JetJob): string {
  const { namespace, name } = object.metadata;
  return session.plugin(`${command} ${isJetJob(object) ? "jetjob/" : ""}${name} -n ${namespace}`);
}

/** @throws Refused if it never will */
function hasReached(object: JetCluster | JetJob, goal: "stopped" | "started"): boolean {
  const isTrue = (type: string) => findCondition(object, type)?.status === "True";
  if (!isJetJob(object))
    return goal === "stopped"
      ? isTrue("Suspended")
      : (isTrue("Ready") || runsWithoutSomePods(object)) && !isTrue("Suspended");
  const phase = object.status?.phase;
  if (phase === "Failed")
    throw new Refused(`${objectTitle(object)} has failed: ${findCondition(object, "Ready")?.message}`);
  return (
    phase === "Completed" || (goal === "stopped" ? phase === "Suspended" : phase !== "Suspended" && isTrue("Ready"))
  );
}

function waitNote(session: Session, object: JetCluster | JetJob, goal: Goal): string {
  const { namespace, name } = object.metadata;
  // `kubectl wait` would return at once, because the object is still Ready.
  if (goal === "restarted") return `To follow the progress: ${commandAbout(session, "status", object)}`;
  const { type, ...states } = isJetJob(object)
    ? { type: "jetjob", stopped: "'jsonpath={.status.phase}=Suspended'", started: "'condition=Ready'" }
    : { type: "jetcluster", stopped: "condition=Suspended", started: "condition=Ready" };
  return `To wait for it: ${session.kubectl(`kubectl wait ${type} ${name} -n ${namespace} --for=${states[goal]} --timeout=1h`)}`;
}
