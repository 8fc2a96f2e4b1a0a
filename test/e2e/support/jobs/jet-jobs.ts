import type { Condition } from "../../../../src/api/common/shared-status-schemas.ts";
import type { JetJob, JetJobSpecInput } from "../../../../src/api/jetjob/jet-job.ts";
import { jetJobKind, jobChildNames, jobLabel } from "../../../../src/api/jetjob/labels-annotations-and-names.ts";
import type { JobPhase } from "../../../../src/api/jetjob/status.ts";
import { clusterHost } from "../../../cluster/cluster.ts";
import { until } from "../../../cluster/run.ts";
import { isGone, type TestedCluster } from "../members/jet-clusters.ts";

/** A JetJob's spec, in which `cluster` defaults to the tested cluster. */
export type JobSpec = Omit<JetJobSpecInput, "cluster"> & { readonly cluster?: string };

/**
 * A test's handle on one JetJob. The waiting methods accept only a status of the current generation. On a timeout,
 * their error contains the status, the events, the ledger, and the logs of the helper pods and of the operator.
 */
export interface TestedJob {
  readonly name: string;
  /**
   * Runs `kubectl apply`, as a user would.
   * @throws CommandFailed with the API server's message if it rejects the manifest.
   */
  apply(spec: JobSpec): Promise<void>;
  read(): Promise<JetJob>;
  waitFor(what: string, holds: (job: JetJob) => boolean, timeoutMillis?: number): Promise<JetJob>;
  waitForPhase(phase: JobPhase, timeoutMillis?: number): Promise<JetJob>;
  /** Waits until the Ready condition has this reason. */
  waitForReason(reason: string, timeoutMillis?: number): Promise<JetJob>;
  /** Waits until the job is Stable and Ready, with no rollout in progress. */
  ready(timeoutMillis?: number): Promise<JetJob>;
  /** Deletes the JetJob with its state, unless its policy is Orphan, and waits until it and its ledger are gone. */
  remove(): Promise<void>;
}

interface OperatorLog {
  log(): string | Promise<string>;
}

/** The time allowed for a rollout, which starts up to three pods in turn, on a busy machine with two cores. */
export const rolloutMillis = 360_000;

/** Returns a handle without creating the JetJob. `operator` is called only after a timeout. */
export function testedJob(cluster: TestedCluster, name: string, operator: () => OperatorLog | undefined): TestedJob {
  const { api, namespace } = cluster;
  const { apiVersion, kind, plural } = jetJobKind;
  const path = `/apis/${apiVersion}/namespaces/${namespace}/${plural}/${name}`;
  const read = async () => (await api.request("GET", path)) as JetJob;
  const wait = <T>(what: string, probe: () => Promise<T | undefined>, timeoutMillis = rolloutMillis) =>
    until(`JetJob ${name}: ${what}`, probe, { timeoutMillis }).catch(async (error: unknown) => {
      throw new Error(`${String(error)}\n${await describeJob(cluster, name, operator())}`);
    });
  const waitFor: TestedJob["waitFor"] = (what, holds, timeoutMillis) =>
    wait(what, () => read().then((job) => (isObserved(job) && holds(job) ? job : undefined)), timeoutMillis);
  return {
    name,
    read,
    waitFor,
    async apply(spec) {
      const manifest = { apiVersion, kind, metadata: { name, namespace }, spec: { cluster: cluster.name, ...spec } };
      await clusterHost.kubectl(["apply", "-f", "-"], { input: JSON.stringify(manifest) });
    },
    waitForPhase: (phase, millis) => waitFor(`the phase ${phase}`, ({ status }) => status?.phase === phase, millis),
    waitForReason: (reason, millis) =>
      waitFor(`the reason ${reason}`, (job) => jobCondition(job, "Ready")?.reason === reason, millis),
    ready: (millis) => waitFor("Stable and Ready", isReady, millis),
    async remove() {
      const found = await read().catch(() => undefined);
      if (found && !found.metadata.deletionTimestamp && found.spec.deletionPolicy !== "Orphan")
        await cluster.kubectl("patch", kind, name, "--type=merge", '--patch={"spec":{"deletionPolicy":"Cancel"}}');
      await cluster.kubectl("delete", kind, name, "--ignore-not-found", "--wait=false");
      const ledger = cluster.at("configmaps", jobChildNames(name).ledger);
      await wait("its deletion", async () => ((await isGone(api, path)) && (await isGone(api, ledger))) || undefined);
    },
  };
}

export function jobCondition({ status }: JetJob, type: string): Condition | undefined {
  return status?.conditions?.find((each) => each.type === type);
}

function isObserved({ metadata, status }: JetJob): boolean {
  return status?.observedGeneration === metadata.generation;
}

function isReady(job: JetJob): boolean {
  return job.status?.phase === "Stable" && !job.status.rollout && jobCondition(job, "Ready")?.status === "True";
}

/** Collects what a user would read to find out why a JetJob does not progress. */
async function describeJob(cluster: TestedCluster, name: string, operator: OperatorLog | undefined): Promise<string> {
  const { kind } = jetJobKind;
  const helpers = `--selector=${jobLabel.job}=${name}`;
  const commands = {
    status: ["get", kind, name, "-o=jsonpath={.metadata.generation} {.status}"],
    events: ["events", `--for=${kind}/${name}`],
    ledger: ["get", "configmap", jobChildNames(name).ledger, "-o=jsonpath={.data.ledger}"],
    cluster: ["get", "jetcluster", cluster.name, "-o=jsonpath={.status.blockedBy} {.status.jobs}"],
    pods: ["get", "pods"],
    "helper logs": ["logs", helpers, "--all-containers", "--prefix", "--ignore-errors", "--tail=40"],
  };
  const sections: string[] = [];
  for (const [title, command] of Object.entries(commands)) {
    sections.push(`--- ${title}\n${await cluster.kubectl(...command).catch(String)}`);
  }
  const log = (await operator?.log()) ?? "";
  return [...sections, `--- operator log\n${log.split("\n").slice(-40).join("\n")}`].join("\n");
}
