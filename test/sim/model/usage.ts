/** Models how much of their CPU and heap the members use. It replaces the operator's samplers, and not what it concludes. */

import type { AgentReport } from "../../../src/hazelcast/heap-sample.ts";
import type { ObserverDependencies } from "../../../src/jetcluster/controller/observe/observer.ts";
import type { CpuPoint, LoadHistory } from "../../../src/jetcluster/core/model/load/load-history.ts";
import { loadSampleIntervalMillis } from "../../../src/jetcluster/core/model/load/load-history.ts";
import { heapSettings } from "../../../src/jetcluster/core/model/memory/predict-heap-use.ts";

export const heapBytes = 1_000_000_000;
const fixedBytes = 50_000_000;

export class Usage {
  /** The number of members that the jobs would keep fully busy. */
  busyMembers = 0.3;
  /** The size of the data without its partition backup. */
  dataBytes = 10_000_000;

  /** The share of each heap that the data and its backup would take on this many members. */
  heapShareOn(members: number): number {
    return (this.dataBytes * Math.min(1, 2 / members)) / heapBytes;
  }

  /** Returns the source for one operator process, whose samples end with it. */
  loadSource(now: () => number): ObserverDependencies["load"] {
    const since = now();
    let samples: (CpuPoint & { readonly jobIds: readonly string[] })[] = [];
    const historyOf = (id: string): LoadHistory => {
      const keepingUp = { executionId: id, itemsPerSecond: 100, queueFill: 0, lagMillis: 0, slowStage: undefined };
      const seen = samples.filter(({ jobIds }) => jobIds.includes(id));
      return { since, points: seen.map(({ at, members }) => ({ ...keepingUp, at, members })) };
    };
    return {
      observe: (state, request) => {
        if (!request) return undefined;
        const { jobIds = [], cpu, windowMillis } = request;
        const members = cpu?.members.length ?? 0;
        const at = now() - (now() % loadSampleIntervalMillis);
        if (members > 0 && at !== samples.at(-1)?.at) {
          const mean = Math.min(1, this.busyMembers / members);
          samples = samples.filter((sample) => at - sample.at <= 2 * windowMillis);
          samples.push({ at, members, mean, busiest: mean, garbageCollection: 0, jobIds });
        }
        Object.assign(state, { loadSampler: { cpuPoints: samples } });
        return new Map(jobIds.map((id) => [id, historyOf(id)]));
      },
    };
  }

  memorySource(report: AgentReport): ObserverDependencies["memory"] {
    return {
      observe: (_, { cluster, members, pods }) => {
        if (members.length === 0) return { usage: cluster.status?.memory };
        const usedBytes = Math.round(fixedBytes + (2 * this.dataBytes) / members.length);
        const heaps = members.map(({ name }) => ({ name, heapBytes, usedBytes }));
        const agents = pods.map(({ uid }) => ({ ...report, podUid: uid }));
        const replicaBytes = [this.dataBytes, this.dataBytes];
        return { usage: { members: heaps, fixedBytes, replicaBytes, sizedBy: heapSettings(cluster.spec) }, agents };
      },
    };
  }
}
