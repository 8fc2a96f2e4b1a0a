import { type Answer, known, unknown } from "../../../src/engine/known-or-unknown.ts";
import type { MarkerClient, MarkerTarget } from "../../../src/engine/maps/partition-markers.ts";
import type { Engine } from "./engine.ts";
import type { RestFaults } from "./engine-rest.ts";
import { isInCluster } from "./member.ts";
import { partitionCount } from "./partitions.ts";

/** Models the partition markers. Like all simulated data, both sets have the backup count of the jobs. */
export function createSimMarkers(engine: Engine, faults: RestFaults): MarkerClient {
  const request = async <T>(target: MarkerTarget, respond: (marked: Set<number>) => T): Promise<Answer<T>> => {
    await engine.timeline.sleep(faults.latency());
    const { host } = target.address;
    const subcluster = engine.members.find((member) => member.address === host && isInCluster(member))?.subcluster;
    const responds = !faults.unanswered() && engine.network.reachedByOperator(host);
    if (!responds || subcluster?.clusterId !== target.clusterId) return unknown("NoAnswer", "no answer");
    return known(respond(subcluster.table.marked));
  };
  return {
    write: (target) =>
      request(target, (marked) => {
        for (let partition = 0; partition < partitionCount; partition++) marked.add(partition);
      }),
    count: (target) =>
      request(target, ({ size }) => {
        const missing = partitionCount - size;
        return { partitions: partitionCount, missingInMap: missing, missingInMultiMap: missing };
      }),
  };
}
