import type { Commit } from "../model/api-server.ts";
import type { ArchiveProgram } from "../model/archive-program.ts";
import type { ArchiveVolume, StoredGeneration } from "../model/archive-volume.ts";
import type { WriteCall } from "../model/client.ts";
import type { Job } from "../model/jobs.ts";
import type { Subcluster } from "../model/subcluster.ts";
import type { World } from "../world.ts";

/**
 * A rule that must hold on the actual state of the models, whatever the operator believes. Each hook returns a
 * description of the violation, or undefined if there is none.
 */
export interface Invariant {
  /** Identifies the invariant in failure reports and mutants. It is also the name of its constant. */
  readonly name: string;
  readonly message: string;
  /** Called after every event. */
  readonly holds?: (world: World) => string | undefined;
  /** Called for each write request that an operator sends. */
  readonly asked?: (world: World, call: WriteCall) => string | undefined;
  /** Called for each change that the API server commits. */
  readonly committed?: (world: World, commit: Commit) => string | undefined;
  /** Called before an operator resumes a job. */
  readonly resumed?: (world: World, job: Job, subcluster: Subcluster) => string | undefined;
  /** Called when a job starts, before it changes anything. */
  readonly started?: (world: World, job: Job, subcluster: Subcluster) => string | undefined;
  /** Called before each step of a program that uses the archive volume. */
  readonly stepped?: (world: World, program: ArchiveProgram) => string | undefined;
  /** Called before a restore writes a map. */
  readonly restored?: (
    world: World,
    program: ArchiveProgram,
    subcluster: Subcluster,
    map: string,
  ) => string | undefined;
  /** Called before a generation is removed. */
  readonly removed?: (world: World, generation: StoredGeneration, volume: ArchiveVolume) => string | undefined;
}

export function byOperator(commit: Commit): boolean {
  return commit.author.startsWith("operator-");
}
