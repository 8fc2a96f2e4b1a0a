import type { StructureConfig } from "../../hazelcast/data-structure-config.ts";
import { sqlCatalog } from "../../hazelcast/sql-catalog-compatibility.ts";
import { type FlagByConfigName, findStoreConfigs } from "../maps/find-store-and-expiry-configs.ts";
import { parseStructureConfigs } from "../maps/parse-structure-config-xml.ts";
import type { ProtocolSession } from "../protocol/authenticated-session.ts";
import type { Message } from "../protocol/message.ts";
import { structListAt } from "../protocol/message-field-codec.ts";
import { clusterMetadata, jobSummaries } from "../protocol/messages/cluster-and-jobs.ts";
import { distributedObjects, mapService, mapSize } from "../protocol/messages/maps.ts";
import { memberConfig } from "../protocol/messages/non-map-structures.ts";
import { isVersionAtLeast } from "../server-version.ts";
import { clientFacingName, type StatefulObject } from "./non-map-object-sizes.ts";

/** A job that has no records and no snapshots, such as a query. */
interface LightJob {
  /** The job's name, or its ID if it has no name. */
  readonly name: string;
  readonly runsMillis: number;
}

/** The cluster-wide inventory, which any single member can report. */
export interface ClusterInventory {
  /**
   * All distributed objects that the engine lists by name, including maps. Scheduled executors and the SQL catalog have
   * their `amount` set, because no metric reports it.
   */
  readonly objects: readonly StatefulObject[];
  readonly lightJobs: readonly LightJob[];
  /** The configurations of data structures, including those that clients added. */
  readonly configs: readonly StructureConfig[];
  /** For each kind of structure, which configurations keep their content in an external store. */
  readonly stores: Readonly<Record<string, FlagByConfigName>>;
}

const scheduledExecutors = "hz:impl:scheduledExecutorService";

export async function readClusterInventory(session: ProtocolSession): Promise<ClusterInventory> {
  const [named, config, light] = await Promise.all([
    session.request(distributedObjects),
    session.request(memberConfig),
    lightJobs(session),
  ]);
  const objects: StatefulObject[] = [];
  for (const { service, name } of named) {
    const amount = service === scheduledExecutors ? await session.request(scheduledTaskCount(name)) : undefined;
    const catalogSize =
      service === mapService && name === sqlCatalog ? await session.request(mapSize(name)) : undefined;
    objects.push({ service, name: clientFacingName(name), amount: amount ?? catalogSize });
  }
  const configs = parseStructureConfigs(config);
  const stores = { queue: findStoreConfigs(configs, "queue"), ringbuffer: findStoreConfigs(configs, "ringbuffer") };
  return { objects, lightJobs: light, configs, stores };
}

/** Counts the tasks of a scheduled executor, including completed tasks that have not been disposed of. */
function scheduledTaskCount(name: string): Message<number> {
  return { type: 0x1a0400, fields: [Buffer.from(name)], read: (_, fields) => structListAt(fields, 0).length };
}

const runningStatus = 2;

/** Lists the running light jobs of all members. Engines before 5.2 cannot report them, and 4.x has none. */
async function lightJobs(session: ProtocolSession): Promise<LightJob[]> {
  if (!isVersionAtLeast(session.peer.serverVersion, 5, 2)) return [];
  const [{ time }, jobs] = await Promise.all([session.request(clusterMetadata), session.request(jobSummaries)]);
  return jobs
    .filter(({ light, status }) => light && status === runningStatus)
    .map(({ nameOrId, submittedAt }) => ({ name: nameOrId, runsMillis: time - submittedAt }));
}
