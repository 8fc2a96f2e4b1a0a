/**
 * A JetJob that adds up payments from Kafka. A seek makes it count some of them again, and a replay forgets the earlier ones,
 * so its totals show how often each took effect.
 */

import { join } from "node:path";
import { startFromPatch } from "../../src/api/jetjob/start-from.ts";
import { until } from "../cluster/run.ts";
import { type TestedJob, testedJob } from "../e2e/support/jobs/jet-jobs.ts";
import { accounts, startKafka, startTraffic, type Total, type Traffic } from "../e2e/support/jobs/kafka.ts";
import type { TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import { runPlugin } from "../e2e/support/operator/plugin-from-source.ts";
import { kafkaExampleJar } from "../images/job-images.ts";
import type { Cell, Passage } from "./cells.ts";
import { deployMillis } from "./matrix-jobs.ts";
import type { RestartedJobs } from "./operations.ts";

const topics = { input: "payments", output: "totals" };
/** It is no name of a Kubernetes object, like those of most adopted jobs. */
const jobName = "Payment Totals";

export class KafkaRow implements RestartedJobs {
  readonly #cluster: TestedCluster;
  readonly #job: TestedJob;
  readonly #traffic: Traffic;
  /** The amounts that each account should have counted, in order. */
  #counted: number[] = [];
  #rounds = 0;
  #lastRoundAt = new Date();
  /** The number of results from before the last replay. */
  #replaced = 0;
  /** Earlier results belong to another cell, which may have been allowed to repeat them. */
  #checked = 0;

  static async start(cluster: TestedCluster): Promise<KafkaRow> {
    await startKafka(cluster.namespace);
    const row = new KafkaRow(cluster, await startTraffic(cluster.namespace, { ...topics, partitions: 1 }));
    const source = join(import.meta.dirname, "../e2e/support/jobs/java/totals/DefaultsJob.java");
    await cluster.kubectl("delete", "configmap", "totals", "--ignore-not-found");
    const file = await kafkaExampleJar(console.log, [source]);
    await cluster.kubectl("create", "configmap", "totals", `--from-file=job.jar=${file}`);
    const jar = { configMap: { name: "totals", key: "job.jar" }, mainClass: "totals.DefaultsJob" };
    const config = { snapshotIntervalSeconds: 2 };
    await row.#job.apply({ jobName, jar: { ...jar, arguments: Object.values(topics) }, config });
    await row.#job.ready(deployMillis);
    await row.#send();
    return row;
  }

  private constructor(cluster: TestedCluster, traffic: Traffic) {
    this.#cluster = cluster;
    this.#job = testedJob(cluster, "totals", () => undefined);
    this.#traffic = traffic;
  }

  /** Starts the job again from the time of the last round. The request stays in the spec, so that an operation could repeat it. */
  async replay(): Promise<void> {
    this.#replaced = (await this.#traffic.totals()).length;
    this.#counted = [this.#rounds];
    this.#checked = 0;
    await this.#patch({ startFrom: startFromPatch({ time: this.#lastRoundAt.toISOString(), token: "replay" }) });
    await this.#job.ready(deployMillis);
    await this.#awaitResults();
  }

  /** Moves the job back by one round, and begins the operation as soon as the command has returned. */
  async seekAndRun(passage: Passage, operation: () => Promise<unknown>): Promise<Cell[]> {
    const position = [`--topic=${topics.input}`, "--partition=0", `--offset=${(this.#rounds - 1) * accounts.length}`];
    await runPlugin(this.#cluster.namespace, "seek", `jetjob/${this.#job.name}`, ...position, "--yes");
    this.#counted.push(this.#rounds);
    await operation();
    await this.#job.ready(deployMillis);
    await this.#send();
    const detail = this.#findMistake(await this.#totals(), passage) ?? "";
    return [{ row: "Kafka after a replay and a seek", verdict: detail ? "Failed" : "Exact", detail }];
  }

  async suspendAndResume(): Promise<void> {
    await this.#suspend();
    const hasLag = async () => (await this.#status()).includes("all input of the last") || undefined;
    await until("the lag of the suspended job", hasLag, { timeoutMillis: 30_000 });
    await this.#patch({ suspend: false });
  }

  upgradeJetJobs(): Promise<void> {
    return this.#patch({ jar: { arguments: [...Object.values(topics), String(Date.now())] } });
  }

  async replaceJetJobState(startFrom: (job: string) => Promise<object>): Promise<void> {
    await this.#suspend();
    await this.#patch({ suspend: false, startFrom: { time: null, ...(await startFrom(jobName)) } });
  }

  #status(): Promise<string> {
    return runPlugin(this.#cluster.namespace, "status", `jetjob/${this.#job.name}`);
  }

  async #suspend(): Promise<void> {
    await this.#patch({ suspend: true });
    await this.#job.waitForPhase("Suspended");
  }

  async #patch(spec: object): Promise<void> {
    const patch = `--patch=${JSON.stringify({ spec })}`;
    await this.#cluster.kubectl("patch", "jetjob", this.#job.name, "--type=merge", patch);
  }

  /** Sends one more round, and waits for as many results as are due. A repeated seek has produced them sooner, with other totals. */
  async #send(): Promise<void> {
    this.#counted.push(++this.#rounds);
    this.#lastRoundAt = new Date();
    await this.#traffic.sendUntil(this.#rounds);
    await this.#awaitResults();
  }

  async #totals(): Promise<Total[]> {
    return (await this.#traffic.totals()).slice(this.#replaced);
  }

  async #awaitResults(): Promise<void> {
    const hasAll = async () => {
      const last = (await this.#totals()).filter(({ count }) => count === this.#counted.length);
      return last.length >= accounts.length || undefined;
    };
    await until(`result ${this.#counted.length} of each account`, hasAll, { timeoutMillis: 180_000 });
  }

  /** The restore of a backup repeats the output since that backup. */
  #findMistake(all: readonly Total[], passage: Passage): string | undefined {
    const expected = (count: number) => this.#counted.slice(0, count).reduce((sum, amount) => sum + amount, 0);
    const same = (a: Total) => (b: Total) => a.account === b.account && a.count === b.count;
    const isRepeated = (each: Total) => passage !== "Backup" && all.find(same(each)) !== each;
    const results = all.slice(this.#checked);
    this.#checked = all.length;
    const wrong = results.find(
      (each) => each.count > this.#counted.length || each.total !== expected(each.count) || isRepeated(each),
    );
    if (wrong) return `${JSON.stringify(wrong)} is repeated or wrong for the amounts ${this.#counted}`;
    const distinct = all.filter((each) => all.find(same(each)) === each).length;
    return distinct === accounts.length * this.#counted.length ? undefined : `only ${distinct} results have arrived`;
  }
}
