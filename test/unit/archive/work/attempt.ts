import type { RestoreTask, SaveTask } from "../../../../src/archive/job/arguments.ts";
import { runRestoreTask } from "../../../../src/archive/job/restore-task.ts";
import { runSaveTask, type TaskContext } from "../../../../src/archive/job/save-task.ts";
import type { ArchiveName } from "../../../../src/archive/volume/generation-lifecycle.ts";
import { podOrLoopbackAddresses } from "../../../../src/engine/addresses.ts";
import { intField, longField } from "../../../../src/engine/protocol/fields.ts";
import { fakeMember, memberUuid, viewReply, welcome } from "../../engine/fake-member.ts";

/** How far a Job came that saves or restores. */
export interface Attempt {
  /** The operator was told that it may stop the cluster, or that all of the archive is good. */
  readonly ready: boolean;
  /** Questions to the member until then, or until it gave up. */
  readonly asked: number;
  /** Why it ended; it is ended when it is ready. */
  readonly says: string;
}

const owner = { namespace: "demo", name: "orders" };
const nonce = "0123456789abcdef";

/** What a save and a backup have in common, without the directory. */
export const archiving = {
  ...{ owner, nonce, uid: "uid-1", size: 1, keep: 2, exclude: [], snapshots: "Whole" as const, mapStores: {} },
  ...{ clusterName: "orders", members: [], healthPort: 0, include: [] },
};

export function attemptSave(directory: string, more: Partial<SaveTask> = {}): Promise<Attempt> {
  const task = {
    does: "save",
    uid: "uid-1",
    size: 1,
    keep: 2,
    exclude: [],
    include: [],
    busy: [],
    unwritten: "Fail",
    storePatienceMillis: 1_000,
    clients: "Gone",
    snapshots: "Whole",
    mapStores: {},
    nonce,
    ...more,
  } as const;
  return attempt((common, options) => runSaveTask({ ...common, ...task }, options), directory);
}

export function attemptRestore(directory: string, noted: ArchiveName, more: Partial<RestoreTask> = {}) {
  const { number: generation, nonce: saved, digest } = noted;
  const task = {
    does: "restore",
    generation,
    nonce: saved,
    digest,
    mapStores: {},
    include: [],
    unrestorable: "Fail",
    ...more,
  } as const;
  return attempt((common, options) => runRestoreTask({ ...common, ...task }, options), directory);
}

type Common = Pick<SaveTask, "directory" | "owner" | "members" | "clusterName" | "healthPort">;

async function attempt(
  work: (common: Common, options: TaskContext) => Promise<unknown>,
  directory: string,
): Promise<Attempt> {
  await using member = await loneMember();
  const ending = new AbortController();
  let askedWhenReady: number | undefined;
  const health = {
    port: 0,
    ready: () => {
      askedWhenReady = member.asked.length;
      ending.abort(new Error("ready"));
    },
    progress: () => {},
    [Symbol.asyncDispose]: async () => {},
  };
  const reached = { clusterName: "orders", members: [member.address] };
  const access = { ...reached, addresses: podOrLoopbackAddresses() };
  const says = await work({ directory, owner, ...reached, healthPort: 0 }, { access, health, signal: ending.signal })
    .then(() => "done")
    .catch((error: Error) => error.message);
  return { ready: askedWhenReady !== undefined, asked: askedWhenReady ?? member.asked.length, says };
}

/** The only member of a cluster without jobs, as far as a save gets until it is ready. */
function loneMember() {
  return fakeMember({
    256: welcome("5.7.0", memberUuid, 1),
    768: viewReply([memberUuid], [memberUuid]),
    // A map's size, the cluster's metadata (ACTIVE), and the list of jobs.
    76288: { fixed: [intField(0)] },
    2100736: { fixed: [Buffer.from([0]), longField(1n)], fields: [Buffer.from("5.7.0"), null] },
    16649984: { fields: [[]] },
    // The member has no data structures and no configuration.
    2048: { fields: [[]] },
    2098432: { fields: [Buffer.from("<hazelcast/>")] },
  });
}
