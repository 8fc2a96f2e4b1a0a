/** Puts all small rows of the matrix on one cluster, and checks them across any operation. */

import { startFromPatch } from "../../src/api/jetjob/start-from.ts";
import { testedJob } from "../e2e/support/jobs/jet-jobs.ts";
import type { EngineVersion } from "../e2e/support/members/engines.ts";
import type { TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import { type Cell, judge, lossesNamedBefore, type Passage } from "./cells.ts";
import { publishJars } from "./cluster-spec.ts";
import { type Finding, type Row, startJavaClient, whileConnected } from "./java-client.ts";
import {
  deployMillis,
  ensureStarted,
  type JobTarget,
  jetJobSpec,
  jobsFor,
  type MatrixJob,
  type Submission,
  submissions,
} from "./matrix-jobs.ts";
import { publishOwnClasses } from "./own-class-jars.ts";
import { patchJob, replaceJetJobState, suspendAndResume, upgradeJetJobs } from "./restart-jobs.ts";

export interface RowSelection {
  /** Matches a row's name, the name of its job, or `data` if it has none. */
  readonly rows?: RegExp;
  readonly submissions?: readonly Submission[];
}

const items = { from: 0, to: 200, bytes: 20 };

/** Hazelcast 5 cannot read Jet 4's state of these rows. They get a job of their own, so that the others keep theirs. */
const incompatibleRows = /Window\.distinct$|WithKey\.mapUsingServiceAsync$/;

function isolateIncompatible(row: Row): Row {
  return incompatibleRows.test(row.name) ? { ...row, job: "incompatible" } : row;
}

export class SmallRows implements Disposable {
  #target: JobTarget;
  readonly #data: readonly Row[];
  readonly #jobs: readonly MatrixJob[];
  readonly #namedByUpgrade = new Set<string>();

  /** Call this before the cluster is created, and pass its spec through `withMatrixRows`. */
  static async prepare(
    cluster: TestedCluster,
    version: EngineVersion,
    selection: RowSelection = {},
  ): Promise<SmallRows> {
    await publishJars(cluster, version);
    const client = await startJavaClient(version);
    const { rows: pattern = /./, submissions: ways = submissions } = selection;
    const rows = (await client.call("rows", {})).filter(
      ({ name, job = "data" }) => pattern.test(name) || pattern.test(job),
    );
    if (rows.length === 0)
      throw new Error(`no row matches ${pattern}; accepted are the names of rows and jobs, and data`);
    if (jobsFor(rows, ways).some(({ hasOwnClasses }) => hasOwnClasses)) await publishOwnClasses(version);
    return new SmallRows(
      { cluster, client, version },
      version === "4.5.4" ? rows.map(isolateIncompatible) : rows,
      ways,
    );
  }

  private constructor(target: JobTarget, rows: readonly Row[], ways: readonly Submission[]) {
    this.#target = target;
    this.#data = rows.filter(({ job }) => job === undefined);
    this.#jobs = jobsFor(rows, ways);
  }

  /** Fills the structures of a Ready cluster, starts the jobs and checks them all once. */
  async start(): Promise<Cell[]> {
    const { client, cluster } = this.#target;
    await whileConnected(client, cluster, async () => {
      await client.call("fillTables", {});
      await Promise.all(this.#data.map(({ name }) => client.call("fill", { row: name, ...items })));
    });
    await this.#startJobs(this.#jobs);
    return (await this.#check("Live")).map((finding) => judge(finding, "Live", new Set()));
  }

  /** @param operation resolves when the cluster is Ready again */
  async across(passage: Passage, operation: () => Promise<unknown>): Promise<Cell[]> {
    await this.#startJobs(this.#jobs);
    const listed = await lossesNamedBefore(this.#target.cluster, operation);
    const named = new Set([...listed, ...this.#namedByUpgrade]);
    return (await this.#check(passage)).map((finding) => judge(finding, passage, named));
  }

  /** Checks a second cluster that was copied from this one. The outside writers stay with the original, and so do their rows. */
  async checkCopy(cluster: TestedCluster, named: ReadonlySet<string>): Promise<Cell[]> {
    const jobs = this.#jobs.filter(({ rows }) => !rows.includes("outside-writer"));
    return (await this.#check("Backup", cluster, jobs)).map((finding) => judge(finding, "Backup", named));
  }

  suspendAndResume(): Promise<void> {
    return suspendAndResume(this.#jobs, this.#target);
  }

  upgradeJetJobs(): Promise<void> {
    return upgradeJetJobs(this.#jobs, this.#target);
  }

  replaceJetJobState(startFrom: (job: string) => Promise<object>): Promise<void> {
    return replaceJetJobState(this.#jobs, this.#target, startFrom);
  }

  /** Does what a user must after an engine upgrade: rebuilds the programs, and submits the jobs that the status lists. */
  async followUpgrade(version: EngineVersion, warning: string): Promise<void> {
    const { cluster, client, version: previous } = this.#target;
    client[Symbol.dispose]();
    this.#target = { cluster, client: await startJavaClient(version), version };
    const { jobsToSubmit = [] } = (await cluster.read()).status ?? {};
    const listed = this.#jobs.flatMap((job) =>
      jobsToSubmit.filter(({ name }) => name === job.name).map(({ snapshot }) => ({ ...job, snapshot })),
    );
    await this.#startJobs(listed.filter(({ submission }) => submission === "client"));
    if (previous === "4.5.4") await publishJars(cluster, version);
    const follow = async (job: MatrixJob) => {
      const jetJob = testedJob(cluster, job.name, () => undefined);
      if (previous === "4.5.4") await jetJob.apply(jetJobSpec(job, version));
      if (job.rows.split(",").every((row) => warning.includes(row.replace(/.*\./, "")))) {
        this.#namedByUpgrade.add(`job/${job.name}`);
        await jetJob.waitFor(
          "its failure",
          ({ status }) => JSON.stringify(status).includes("__snapshot_explode"),
          deployMillis,
        );
        // An earlier restore of the job may have set a snapshot.
        await patchJob(job, this.#target, { startFrom: startFromPatch({ empty: true, token: "1" }) });
      }
      // The check reports a job that does not run, without hiding the others.
      await jetJob.ready(deployMillis).catch(console.error);
    };
    await Promise.all(this.#jobs.filter(({ submission }) => submission === "jetjob").map(follow));
  }

  [Symbol.dispose](): void {
    this.#target.client[Symbol.dispose]();
  }

  async #startJobs(jobs: readonly MatrixJob[]): Promise<void> {
    const { client, cluster } = this.#target;
    await whileConnected(client, cluster, () => Promise.all(jobs.map((job) => ensureStarted(job, this.#target))));
  }

  async #check(passage: Passage, cluster = this.#target.cluster, jobs = this.#jobs): Promise<Finding[]> {
    const { client } = this.#target;
    const supported = await client.call("rows", {});
    const checkData = async ({ name: row, item = "" }: Row): Promise<Finding[]> => {
      if (!supported.some(({ name }) => name === row))
        return [{ row, item, outcome: "Lost", detail: "the new engine has no such structure" }];
      const finding = await client.call("checkData", { row, ...items });
      // The next operation starts with complete data again.
      if (finding.outcome === "Wrong") await client.call("destroy", { row });
      if (finding.outcome !== "Exact") await client.call("fill", { row, ...items });
      return [finding];
    };
    const checkJob = async (job: MatrixJob) =>
      (await client.call("checkJob", { ...job, passage })).map((finding) => ({
        ...finding,
        row: `${finding.row} (${job.submission})`,
      }));
    const checkAll = () => Promise.all([...this.#data.map(checkData), ...jobs.map(checkJob)]);
    return (await whileConnected(client, cluster, checkAll)).flat();
  }
}
