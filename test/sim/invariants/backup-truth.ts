import { label } from "../../../src/api/names.ts";
import { readArchiveResult } from "../../../src/core/evidence/archive.ts";
import type { WrittenLedger } from "../../../src/core/ledger.ts";
import { resources } from "../../../src/kube/objects.ts";
import type { Commit, StoredObject } from "../model/api-server.ts";
import { recordsIn } from "../model/archive-program.ts";
import type { StoredGeneration } from "../model/archive-volume.ts";
import type { Job } from "../model/jobs.ts";
import { executionRecordsMap } from "../model/maps.ts";
import { ledgerIn, type World } from "../world.ts";
import type { Stopped } from "./archive-truth.ts";
import { byOperator } from "./invariant.ts";

/** A backup whose pod has said that it is good. */
interface Told {
  readonly nonce: string;
  readonly clusterId: string;
  readonly since: number;
  readonly savedAt: number;
  readonly toldAt: number;
}

/** Which clusters had what somebody wants back, and what there is of them, whatever the operator believes. */
export class BackupTruth {
  /** By the engine's id, with the time since which it has all that there is. */
  readonly #kept = new Map<string, number>();
  readonly #told: Told[] = [];
  /** Since when the operator takes a part of a cluster for lost, by the cluster's id: nobody has decided yet. */
  readonly #doubted = new Map<string, number>();
  /** When an operation was last under way: what was begun before that may have jobs that only it had suspended. */
  #operatedAt = 0;
  /** Jobs that the operator knew to be suspended although nobody had asked for it. */
  readonly waited = new Set<string>();
  readonly #disturbed = new Set<string>();
  /** The ledger named it before any operation came: one that begins a moment later takes nothing from it. */
  #notedUndisturbed: string | undefined;
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  /** The first cluster that formed: one that went before anybody knew of it had nothing. */
  look(): void {
    const { engine, ledger, timeline, truth } = this.#world;
    if (ledger?.operation) this.#operatedAt = timeline.now;
    // Also where it was told of a moment before, and nobody had the time to note it.
    const last = this.#told.at(-1);
    if (
      last &&
      last.nonce !== this.#notedUndisturbed &&
      last.since <= this.#operatedAt &&
      truth.recently(last.toldAt)
    ) {
      this.#disturbed.add(last.nonce);
    } else if (last && ledger?.archive?.nonce === last.nonce) this.#notedUndisturbed = last.nonce;
    const isFirst = this.#told.length === 0 && !ledger?.stateLost && ledger?.formedSize !== undefined;
    if (isFirst && engine.islands.length === 1) this.keeps();
  }

  /** From here on the cluster has what counts: it was filled from an archive, or somebody has taken note of the loss. */
  keeps(): void {
    const { engine, timeline } = this.#world;
    const id = engine.largest?.clusterId;
    if (id !== undefined && !this.#kept.has(id)) this.#kept.set(id, timeline.now);
  }

  committed(commit: Commit): void {
    if (commit.resource === resources.pods) this.#hear(commit.object);
    if (!byOperator(commit)) return;
    const [before, after] = [ledgerIn(commit.before), ledgerIn(commit.object)];
    if (after) this.#doubt(after, before);
    for (const { id } of after?.jobs?.waiting ?? []) this.waited.add(id);
    const { word } = this.#world.archiveTruth;
    if (before?.stateLost && after && !after.stateLost && !word?.includes("/restore-archive")) this.keeps();
  }

  /** What is copied from then on is not noted: it may have less. */
  #doubt({ clusterId = "", partLost, jobs, stateLost }: WrittenLedger, before: WrittenLedger | undefined): void {
    const isDoubted = partLost !== undefined || (jobs?.vanished.length ?? 0) > 0;
    if (!isDoubted && !stateLost && before?.clusterId === clusterId) this.#doubted.delete(clusterId);
    if (!isDoubted || this.#doubted.has(clusterId)) return;
    this.#doubted.set(clusterId, this.#world.timeline.now);
    // Nor is one that was told of a moment before.
    const last = this.#told.at(-1);
    if (last && this.#world.truth.recently(last.toldAt)) this.#disturbed.add(last.nonce);
  }

  #hear({ metadata, status }: StoredObject): void {
    if (metadata.labels?.[label.archiveOf] === undefined || status?.phase !== "Succeeded") return;
    const { containerStatuses } = status as { containerStatuses?: { state: { terminated: { message?: string } } }[] };
    const result = readArchiveResult(containerStatuses?.[0]?.state.terminated.message);
    const { nonce = "", clusterId = "", since, savedAt = "" } = result ?? {};
    if (since === undefined || this.#told.some((each) => each.nonce === nonce)) return;
    const times = { since: Date.parse(since), savedAt: Date.parse(savedAt), toldAt: this.#world.timeline.now };
    this.#told.push({ nonce, clusterId, ...times });
  }

  /** The newest good backup that has all that its cluster ever had. */
  get newest(): Told | undefined {
    return this.#newestOf(this.#told);
  }

  /** The same, by what an operator may know. */
  get newestKnown(): Told | undefined {
    return this.#newestOf(this.#told.filter(({ toldAt }) => !this.#world.truth.recently(toldAt)));
  }

  #newestOf(told: readonly Told[]): Told | undefined {
    return told.filter((each) => this.#isWhole(each)).sort((a, b) => b.since - a.since)[0];
  }

  /** @returns false for one of a cluster that came after a loss */
  isOfKept({ clusterId }: Told): boolean {
    return this.#kept.has(clusterId);
  }

  #isWhole({ nonce, clusterId, savedAt, toldAt }: Told): boolean {
    const keptSince = this.#kept.get(clusterId);
    const doubtedSince = this.#doubted.get(clusterId) ?? Number.POSITIVE_INFINITY;
    if (keptSince === undefined || toldAt >= doubtedSince || this.#disturbed.has(nonce)) return false;
    return !this.#world.engine.losses.some(({ at }) => at >= keptSince && at <= savedAt);
  }

  tellOf(nonce: string): Told | undefined {
    return this.#told.find((each) => each.nonce === nonce);
  }
}

/** All that a backup has: what a start from it must bring back. */
export function heldBy(generation: StoredGeneration, operationSince: number): Stopped {
  const jobs = Object.values(recordsIn(generation) as unknown as Readonly<Record<string, Job>>);
  return {
    clusterId: generation.manifest?.clusterId ?? "",
    jobs,
    maps: new Map([...generation.files].filter(([map]) => map !== executionRecordsMap || jobs.length > 0)),
    operationSince,
    live: true,
  };
}
