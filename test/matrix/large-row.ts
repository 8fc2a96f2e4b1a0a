/** Fills a cluster with one structure, up to the limit of the memory check and beyond it. */

import { setTimeout as sleep } from "node:timers/promises";
import { heapSampleTiming } from "../../src/jetcluster/controller/timing.ts";
import { condition, type TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import { type Cell, judge, lossesNamedBefore } from "./cells.ts";
import { type JavaClient, whileConnected } from "./java-client.ts";
import { sizing } from "./matrix-run.ts";
import { type Operation, patchSpec, Refusal } from "./operations.ts";

const itemBytes = 20_000;
/** The safe size is found to within this many megabytes, which is 5% of a heap. */
export const stepMegabytes = 13;
/** When one of three members is gone, each of the others holds all data, so this much is certainly unsafe. */
const maxMegabytes = 16 * stepMegabytes;

const itemCount = (megabytes: number) => (megabytes * 1e6) / itemBytes;

export class LargeRow {
  readonly #cluster: TestedCluster;
  readonly #client: JavaClient;
  readonly #row: string;
  #megabytes = 0;

  constructor(cluster: TestedCluster, client: JavaClient, row: string) {
    this.#cluster = cluster;
    this.#client = client;
    this.#row = row;
  }

  /**
   * Grows the structure until `MemorySafe` is False, and returns that size in megabytes.
   * @throws Error if it stays True
   */
  async growUntilUnsafe(): Promise<number> {
    while (this.#megabytes < maxMegabytes) {
      await this.growTo(this.#megabytes + stepMegabytes);
      if (condition(await this.#cluster.read(), "MemorySafe")?.status === "False") return this.#megabytes;
    }
    throw new Error(`MemorySafe is not False with ${this.#megabytes} MB in heaps of ${sizing.large.heapMebibytes} MiB`);
  }

  /** Adds items, and lets the operator measure the result. */
  async growTo(megabytes: number): Promise<void> {
    const items = { row: this.#row, from: itemCount(this.#megabytes), to: itemCount(megabytes), bytes: itemBytes };
    await whileConnected(this.#client, this.#cluster, () => this.#client.call("fill", items));
    this.#megabytes = megabytes;
    await requestMeasurement(this.#cluster);
  }

  async across({ passage, run }: Operation): Promise<Cell> {
    let refusal: Refusal | undefined;
    const named = await lossesNamedBefore(this.#cluster, () =>
      run(this.#cluster).catch((error: unknown) => {
        if (!(error instanceof Refusal)) throw error;
        refusal = error;
      }),
    );
    const megabytes = this.#megabytes;
    const items = { row: this.#row, from: 0, to: itemCount(megabytes), bytes: itemBytes };
    const finding = await whileConnected(this.#client, this.#cluster, () => this.#client.call("checkData", items));
    const cell = judge(finding, refusal ? "Live" : passage, named);
    if (cell.verdict === "LossNamed") {
      this.#megabytes = 0;
      await this.growTo(megabytes);
    }
    return refusal && cell.verdict === "Exact" ? { ...cell, verdict: "Refused", detail: refusal.message } : cell;
  }
}

/**
 * Any edit of the spec starts a measurement, which could otherwise be two minutes away. The status does not say when it
 * has finished. A late one makes the tested sizes a step larger, so it cannot hide a fault.
 */
async function requestMeasurement(cluster: TestedCluster): Promise<void> {
  // The members estimate sizes in one round of metrics, and publish them in the next.
  await sleep(2 * heapSampleTiming.metricsDelayMillis);
  const { generation = 0 } = (await cluster.read()).metadata;
  await patchSpec(cluster, { deletion: { timeoutSeconds: 600 + generation } });
  await cluster.waitFor("the edit to be seen", ({ status }) => (status?.observedGeneration ?? 0) > generation);
  await sleep(3_000);
}
