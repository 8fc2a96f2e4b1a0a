import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import { jetClusterResource } from "../../api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { buildInitialObservation } from "../../jetcluster/core/forecast/build-initial-observation.ts";
import { type Forecast, forecast } from "../../jetcluster/core/forecast/predict-operator-steps.ts";
import { clusterContext } from "../../jetcluster/core/model/cluster-context.ts";
import { describeStorageClassChange } from "../../jetcluster/core/status/archive/storage-class-change.ts";
import { sameJson } from "../../lib/same-json.ts";
import { findObstacles } from "../../views/blockers-and-risks.ts";
import type { ReportedObstacle } from "../../views/reported-obstacle.ts";
import { obstacleToJson } from "../../views/reported-obstacle.ts";
import {
  createCommandRewriter,
  forUnappliedEdit,
  withAcceptCommands,
  withConnectionFlags,
} from "../../views/suggested-commands.ts";
import type { Session } from "../api-server-session.ts";
import { defineCommand } from "../command-definition.ts";
import { Refused, UsageError } from "../errors.ts";
import { namespacedName } from "../fetch-clusters.ts";
import { formatObstacle, paragraph } from "../format-obstacles.ts";
import { dryRunApply } from "../plan/dry-run-kubectl-apply.ts";
import { inferOperatorSettings, readClusterObjects } from "../plan/fetch-child-objects.ts";
import { formatPresentObstacles, formatSteps } from "../plan/format-steps.ts";
import { formatJobPlan, type JobPlan, jobPlanToJson, planJetJob } from "../plan/plan-jet-job.ts";
import { type PresentObstacle, presentObstacles } from "../plan/present-obstacles.ts";
import { type Manifest, readManifest } from "../plan/read-manifest-file.ts";
import { formatJson, type Terminal } from "../terminal-output-formatting.ts";

export const plan = defineCommand({
  name: "plan",
  description: "previews what an edited manifest would do, before you apply it",
  details: `Lists the steps that the operator would take if nothing fails: which members are removed or replaced, which jobs are
suspended or restarted, when clients are blocked, and which maps expire or evict entries.
If a blocker would remain, shows it and exits with code 3.
For a JetJob, shows whether it is deployed, upgraded, suspended or resumed, and what happens to its state.
The API server validates the manifest in a dry run of kubectl apply. Objects of other kinds in the file are ignored.`,
  positionals: [],
  options: {
    filename: {
      type: "string",
      short: "f",
      value: "FILE",
      description: "file with a JetCluster, JetJobs or both; - reads standard input",
    },
  },
  examples: [
    "kubectl jet plan -f orders.yaml",
    "kubectl get jetcluster orders -o yaml | sed 's/replicas: 3/replicas: 5/' | kubectl jet plan -f -",
  ],
  accepts: { json: true },
  async run(call) {
    const { terminal, json, now } = call;
    const file = call.optionValues.filename;
    if (file === undefined) throw new UsageError("plan: -f is required; use -f FILE, or -f - for standard input");
    const manifests = await readManifest(file, terminal);
    const session = call.connect();
    const request = (manifest: Manifest) => {
      return { manifest, now, namespace: resolveNamespace(manifest, file, session, call.optionValues) };
    };
    const jobRequests = manifests.jobs.map(request);
    const cluster = manifests.cluster && (await planCluster(session, request(manifests.cluster)));
    if (cluster && !json) await terminal.print(formatPlan(terminal, cluster, now));
    const jobs: JobPlan[] = [];
    try {
      for (const each of jobRequests) {
        const job = await planJetJob(session, { ...each, plannedCluster: cluster?.cluster });
        if (!json) await terminal.print(formatJobPlan(terminal, job, now));
        jobs.push(job);
      }
    } finally {
      // The plan for the cluster is still printed if JetJobs are not installed or may not be read.
      if (json && (cluster || jobs.length > 0))
        await terminal.print(formatJson({ ...(cluster && toJson(cluster)), jetJobs: jobs.map(jobPlanToJson) }));
    }
    const isClusterBlocked = cluster && (cluster.found.ends !== "Done" || cluster.found.waits.length > 0);
    const remains = [cluster, ...jobs].some((each) => each?.present.some((obstacle) => obstacle.remains));
    return isClusterBlocked || remains || jobs.some(({ ahead }) => ahead.length > 0) ? 3 : 0;
  },
});

async function planCluster(
  session: Session,
  { manifest, namespace, now }: { readonly manifest: Manifest; readonly namespace: string; readonly now: number },
): Promise<PlanResult & PlanObstacles> {
  const collection = { resource: jetClusterResource, namespace };
  const { live, applied: cluster } = await dryRunApply<JetCluster>(session.client, collection, manifest);
  if (live?.metadata.deletionTimestamp !== undefined)
    throw new Refused(`${namespacedName(live)} is being deleted, so an edit has no effect`);
  const objects = await readClusterObjects(session.client, cluster);
  const observation = buildInitialObservation(cluster, objects, inferOperatorSettings(live, objects), now);
  const classChange = describeStorageClassChange(clusterContext(observation), findCondition(cluster, "StateLost"));
  const notes = [
    ...(classChange ? [createCommandRewriter(session, cluster)(classChange.message)] : []),
    ...(observation.settings?.consequences ?? []),
  ];
  const result = { live, cluster, found: forecast(observation), notes };
  return { ...result, ...obstacles(session, result) };
}

/**
 * Resolves the namespace as kubectl does: the manifest's namespace takes precedence, and --namespace must match it.
 * @throws UsageError
 */
function resolveNamespace({ metadata }: Manifest, file: string, session: Session, given: object) {
  const { namespace = session.namespace } = metadata;
  const { namespace: flagNamespace }: { readonly namespace?: string } = given;
  if (flagNamespace === undefined || flagNamespace === namespace) return namespace;
  throw new UsageError(
    `${file}: metadata.namespace is "${namespace}", which does not match --namespace "${flagNamespace}"`,
  );
}

interface PlanResult {
  readonly live: JetCluster | undefined;
  readonly cluster: JetCluster;
  readonly found: Forecast;
  readonly notes: readonly string[];
}

interface PlanObstacles {
  /** Obstacles of the cluster in its current state. */
  readonly present: readonly PresentObstacle[];
  /** Obstacles of the planned change: what the user must do while it runs, and what stops it. */
  readonly ahead: readonly ReportedObstacle[];
}

function obstacles(session: Session, { live, cluster, found }: PlanResult): PlanObstacles {
  const { generation = 0 } = cluster.metadata;
  const blockedBy = [...found.waits, ...found.obstacles];
  const predicted = {
    ...cluster,
    status: { observedGeneration: generation, blockedBy, acceptances: found.acceptances },
  };
  // An annotation that is set in advance would apply to whichever edit comes first. The plugin's accept command is safe,
  // because it accepts only what the operator has requested.
  const ahead = findObstacles(predicted).map((obstacle) =>
    withAcceptCommands(session, predicted, withConnectionFlags(session, cluster, obstacle)),
  );
  return {
    present: live
      ? presentObstacles(
          session,
          live,
          sameJson(live.spec, cluster.spec) && found.steps.length === 0 ? "Unchanged" : "Changed",
        )
      : [],
    ahead: ahead.map((obstacle) => forUnappliedEdit("jetcluster", obstacle)),
  };
}

/** Builds the output for `-o json`. */
function toJson({ live, cluster, found, notes, present, ahead }: PlanResult & PlanObstacles) {
  const { namespace, name } = cluster.metadata;
  const steps = found.steps.map(({ window, ...step }) => ({
    ...step,
    ...(window && { window: { ...window, opensAt: new Date(window.opensAt).toISOString() } }),
  }));
  const { ends, notKnown } = found;
  return {
    namespace,
    name,
    exists: live !== undefined,
    present: present.map(obstacleToJson),
    ends,
    steps,
    notes,
    obstacles: ahead.map(obstacleToJson),
    notKnown,
  };
}

function formatPlan(
  terminal: Terminal,
  { live, cluster, found, notes, present, ahead }: PlanResult & PlanObstacles,
  now: number,
): string {
  const title = namespacedName(cluster);
  return [
    formatPresentObstacles(terminal, title, present),
    `${title}: ${formatHeadline(live, found)}\n`,
    formatSteps(terminal, found),
    ...notes.map((note) => paragraph(terminal, "Note", note)),
    ...ahead.map((obstacle) => formatObstacle(terminal, cluster, obstacle, now)),
  ].join("");
}

function formatHeadline(live: JetCluster | undefined, { steps, ends }: Forecast): string {
  if (ends === "NeverBegins") return "the change would never start: none of its maintenance windows ever opens";
  if (!live) return "does not exist yet, and would be created";
  if (steps.length > 0) return "the operator would do this if nothing fails";
  return ends === "Done" ? "nothing to do: members and jobs stay as they are" : "the change would not start";
}
