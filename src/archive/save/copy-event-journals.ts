/**
 * Copies the event journals of maps with their sequence numbers, because a job's snapshot has only its positions in
 * them (docs/design/archives.md#event-journals).
 */

import type { ClusterMaps, OwnedEntries } from "../../engine/maps/client.ts";
import { EngineError, MalformedError } from "../../engine/protocol/errors.ts";
import { mayHaveJournal } from "../cluster/find-journaled-maps.ts";
import { type Contents, excludedByUser, type OmittedItem } from "../cluster/select-archive-contents.ts";
import { ArchiveError } from "../format/errors.ts";
import { archivedJournal, encodeJournalPart, journalKind } from "../format/journal-encoding.ts";
import type { ArchivedMap } from "../format/manifest.ts";
import type { Copier } from "./map-and-structure-copier.ts";

export interface CopiedJournals {
  readonly archived: readonly ArchivedMap[];
  readonly leftOut: readonly OmittedItem[];
}

interface JournalOptions {
  readonly copier: Copier;
  readonly limitMillis?: ((since: number) => number) | undefined;
  /** The copy must leave no trace in such a cluster. */
  readonly isUnmanaged?: true | undefined;
}

class OutOfTimeError extends Error {}

/**
 * Call this after everything else is copied. A journal can be far larger than its map, and most of it has usually been
 * read. One that does not fit into the time or the volume is therefore left out, instead of failing the whole copy.
 * @throws NoAnswerError
 */
export async function copyJournals(
  maps: ClusterMaps,
  contents: Pick<Contents, "maps" | "leftOut">,
  { copier, limitMillis = () => Number.POSITIVE_INFINITY, isUnmanaged }: JournalOptions,
): Promise<CopiedJournals> {
  const since = Date.now();
  const deadline = () => since + limitMillis(since);
  // A map's store has its entries, but not its events.
  const withStore = contents.leftOut.filter(({ kind, reason }) => kind === "map" && reason !== excludedByUser);
  const names = [...contents.maps.filter(({ kind }) => kind === "user"), ...withStore].map(({ name }) => name);
  const archived: ArchivedMap[] = [];
  const leftOut: OmittedItem[] = [];
  for (const name of await mayHaveJournal(maps, names)) {
    const hasStore = withStore.some((map) => map.name === name);
    if (isUnmanaged && hasStore) {
      leftOut.push({ kind: journalKind, name, reason: "reading it would start the MapLoader of its map" });
      continue;
    }
    try {
      // A map without a journal must not be reported for lack of time. A slow store could hold the probe up, though.
      if (!hasStore && Date.now() >= deadline()) await maps.probeJournal(name);
      archived.push(await copier.batches(archivedJournal(name), readUntil(maps, name, deadline)));
    } catch (error) {
      if (!concernsOnlyJournal(error)) throw error;
      const hasNone = error instanceof EngineError && error.kind === "UnsupportedOperationException";
      if (!hasNone) leftOut.push({ kind: journalKind, name, reason: error.message });
    }
  }
  return { archived, leftOut };
}

function concernsOnlyJournal(error: unknown): error is Error {
  return [OutOfTimeError, ArchiveError, EngineError, MalformedError].some((type) => error instanceof type);
}

async function* readUntil(
  maps: ClusterMaps,
  name: string,
  deadline: () => number,
): AsyncGenerator<OwnedEntries, void, void> {
  const requireTime = () => {
    if (Date.now() >= deadline()) throw new OutOfTimeError("the save had no time left for it");
  };
  requireTime();
  for await (const part of maps.readJournal(name)) {
    requireTime();
    yield Object.assign(encodeJournalPart(part), { [Symbol.dispose]: () => {} });
  }
}
