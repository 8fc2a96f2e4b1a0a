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

/** A job without records and snapshots, such as a query. */
interface LightJob {
  /** Its id where it has no name. */
  readonly name: string;
  readonly runsMillis: number;
}

/** What any one member can say for all of them. */
export interface HeldByCluster {
  /** All that the engine lists by name, maps included. Of scheduled executors and the SQL catalog it has the amount, which no metric tells. */
  readonly objects: readonly HeldObject[];
  readonly lightJobs: readonly LightJob[];
  /** The configurations of data structures, including those that clients added. */
  readonly configs: readonly StructureConfig[];
  /** By kind: which have their content in a store outside of the cluster. */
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

/** Also those that are done, as long as they are not disposed of. */
function tasksOf(name: string): Message<number> {
  return { type: 0x1a0400, fields: [Buffer.from(name)], read: (_, fields) => structListAt(fields, 0).length };
}

const running = 2;

/** Any member lists those of all. Engines before 5.2 cannot say, and 4.x has none. */
async function lightJobs(talk: Conversation): Promise<LightJob[]> {
  if (!atLeast(talk.peer.serverVersion, 5, 2)) return [];
  const [{ time }, jobs] = await Promise.all([talk.ask(clusterMetadata), talk.ask(jobSummaries)]);
  return jobs
    .filter(({ light, status }) => light && status === running)
    .map(({ nameOrId, submittedAt }) => ({ name: nameOrId, runsMillis: time - submittedAt }));
}
