import { sqlCatalog } from "../hazelcast/sql-catalog.ts";
import type { StructureConfig } from "../hazelcast/structure-config.ts";
import { type HeldObject, plainName } from "./held-objects.ts";
import { type Configured, storesIn } from "./maps/member-config.ts";
import { structureConfigsIn } from "./maps/structure-configs.ts";
import type { Conversation } from "./protocol/connection.ts";
import { structListAt } from "./protocol/fields.ts";
import { distributedObjects, mapService, mapSize } from "./protocol/map-messages.ts";
import type { Message } from "./protocol/message.ts";
import { clusterMetadata, jobSummaries } from "./protocol/messages.ts";
import { memberConfig } from "./protocol/structure-messages.ts";
import { atLeast } from "./server-version.ts";

/** A job that has no records and no snapshots, such as a query. */
interface LightJob {
  /** The job's name, or its ID if it has no name. */
  readonly name: string;
  readonly runsMillis: number;
}

/** The cluster-wide inventory, which any single member can report. */
export interface HeldByCluster {
  /**
   * All distributed objects that the engine lists by name, including maps. Scheduled executors and the SQL catalog have
   * their `amount` set, because no metric reports it.
   */
  readonly objects: readonly HeldObject[];
  readonly lightJobs: readonly LightJob[];
  /** The configurations of data structures, including those that clients added. */
  readonly configs: readonly StructureConfig[];
  /** For each kind of structure, which configurations keep their content in an external store. */
  readonly stores: Readonly<Record<string, Configured>>;
}

const scheduledExecutors = "hz:impl:scheduledExecutorService";

export async function heldByCluster(talk: Conversation): Promise<HeldByCluster> {
  const [named, config, light] = await Promise.all([
    talk.ask(distributedObjects),
    talk.ask(memberConfig),
    lightJobs(talk),
  ]);
  const objects: HeldObject[] = [];
  for (const { service, name } of named) {
    const amount = service === scheduledExecutors ? await talk.ask(tasksOf(name)) : undefined;
    const catalogSize = service === mapService && name === sqlCatalog ? await talk.ask(mapSize(name)) : undefined;
    objects.push({ service, name: plainName(name), amount: amount ?? catalogSize });
  }
  const stores = { queue: storesIn(config, "queue"), ringbuffer: storesIn(config, "ringbuffer") };
  return { objects, lightJobs: light, configs: structureConfigsIn(config), stores };
}

/** Counts the tasks of a scheduled executor, including completed tasks that have not been disposed of. */
function tasksOf(name: string): Message<number> {
  return { type: 0x1a0400, fields: [Buffer.from(name)], read: (_, fields) => structListAt(fields, 0).length };
}

const running = 2;

/** Lists the running light jobs of all members. Engines before 5.2 cannot report them, and 4.x has none. */
async function lightJobs(talk: Conversation): Promise<LightJob[]> {
  if (!atLeast(talk.peer.serverVersion, 5, 2)) return [];
  const [{ time }, jobs] = await Promise.all([talk.ask(clusterMetadata), talk.ask(jobSummaries)]);
  return jobs
    .filter(({ light, status }) => light && status === running)
    .map(({ nameOrId, submittedAt }) => ({ name: nameOrId, runsMillis: time - submittedAt }));
}
