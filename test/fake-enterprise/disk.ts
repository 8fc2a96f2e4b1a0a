import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { allMemberUuids, type Facts, factsSchema, type Job } from "./facts.ts";

/**
 * A member's share of each job's snapshots, by job ID and snapshot ID. The last two are kept, because the engine has
 * two snapshot maps per job.
 */
const shares = z.record(z.string(), z.record(z.string(), z.int()));
export type Shares = z.output<typeof shares>;

export interface PersistedState {
  readonly uuid: string;
  readonly facts: Facts;
  readonly shares: Shares;
}

/**
 * The member's directory below the persistence base directory. `<uuid>/cluster/…` records the cluster's members and
 * jobs. `<uuid>/s00/…` holds only this member's share of the job state, so the state cannot be recovered without it.
 */
export class Disk {
  readonly #baseDir: string;

  constructor(baseDir: string) {
    this.#baseDir = baseDir;
  }

  /**
   * @returns undefined for an empty volume
   * @throws Error if the volume has content that the fake did not write
   */
  read(): PersistedState | undefined {
    mkdirSync(this.#baseDir, { recursive: true });
    const [uuid] = readdirSync(this.#baseDir).filter((name) => /^[0-9a-f-]{36}$/.test(name));
    if (uuid === undefined) return undefined;
    const json = (file: string): unknown => JSON.parse(readFileSync(join(this.#baseDir, uuid, file), "utf8"));
    return { uuid, facts: factsSchema.parse(json(files.facts)), shares: shares.parse(json(files.shares)) };
  }

  /** Replaces the stored data. Each file is replaced atomically. */
  write(uuid: string, facts: Facts): void {
    const before = this.read();
    const kept = before?.uuid === uuid && before.facts.listVersion === facts.listVersion ? before.shares : {};
    this.#replace(uuid, files.shares, nextShares(kept, uuid, facts));
    this.#replace(uuid, files.facts, facts);
    this.#replace(uuid, files.state, facts.state);
  }

  wipe(): void {
    for (const name of readdirSync(this.#baseDir)) rmSync(join(this.#baseDir, name), { recursive: true });
  }

  #replace(uuid: string, file: string, content: unknown): void {
    const path = join(this.#baseDir, uuid, file);
    mkdirSync(join(path, ".."), { recursive: true });
    writeFileSync(`${path}.new`, typeof content === "string" ? content : JSON.stringify(content));
    renameSync(`${path}.new`, path);
  }
}

const files = { facts: "cluster/members.json", state: "cluster/cluster-state.txt", shares: "s00/value.json" };

function nextShares(before: Shares, uuid: string, facts: Facts): Shares {
  return Object.fromEntries(
    facts.jobs.flatMap((job) => {
      if (!job.snapshot) return [];
      const { id } = job.snapshot;
      const older = Object.entries(before[job.id] ?? {}).filter(([old]) => Number(old) === id - 1);
      return [[job.id, { ...Object.fromEntries(older), [id]: memberShare(job.snapshot.value, uuid, facts) }]];
    }),
  );
}

/**
 * Divides the count evenly among all members, and gives the remainder to the first. A missing member's shares stay
 * unchanged on its volume.
 */
function memberShare(value: number, uuid: string, facts: Facts): number {
  const all = allMemberUuids(facts);
  const each = Math.floor(value / all.length);
  return all[0] === uuid ? value - each * (all.length - 1) : each;
}

/**
 * Reassembles a job's state from the newest snapshot for which every member's share is present.
 * @throws Error if there is no such snapshot, which means that a member's volume is from a different point in time
 */
export function assembleJobState(job: Job, parts: readonly Shares[]): Job {
  const { snapshot } = job;
  if (!snapshot) return job;
  for (const id of [snapshot.id, snapshot.id - 1]) {
    const found = parts.map((part) => part[job.id]?.[String(id)]);
    if (!found.every((part) => part !== undefined)) continue;
    const value = found.reduce((sum, part) => sum + part, 0);
    return { ...job, snapshot: { ...snapshot, id, value } };
  }
  // The members stopped while writing the first snapshot, so the job has none yet.
  if (snapshot.id === 0) return withoutSnapshot(job);
  throw new Error(`State for job '${job.name ?? job.id}' is corrupted: parts of its last snapshots are missing`);
}

function withoutSnapshot({ snapshot: _, ...job }: Job): Job {
  return job;
}
