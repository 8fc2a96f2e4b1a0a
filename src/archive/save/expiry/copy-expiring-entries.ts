import type { EntriesByExpiry } from "../../../engine/maps/client.ts";
import type { ArchivedFile } from "../../format/manifest.ts";
import type { MapFileWriter } from "../../format/pack-entries-into-blocks.ts";
import { type CopyOptions, createGenerationFile, type Destination } from "../copy-batches-to-file.ts";
import { largeEntryBytes } from "./sample-for-expiring-entries.ts";

export interface CopiedByExpiry {
  readonly permanent: ArchivedFile;
  /** Undefined if no entry expires. */
  readonly expiring: ArchivedFile | undefined;
  /** The number of entries that were not written because they had already expired. */
  readonly expired: number;
}

/**
 * Copies permanent entries into one file and expiring entries into another, which is created only when needed. Both
 * files are removed after a failure.
 */
export async function copyByExpiry(
  batches: AsyncIterable<EntriesByExpiry>,
  to: { readonly permanent: Destination; readonly expiring: Destination },
  options: CopyOptions,
): Promise<CopiedByExpiry> {
  const permanent = await createGenerationFile(to.permanent, options);
  let expiring: MapFileWriter | undefined;
  let expired = 0;
  const bytesWritten = () => permanent.bytes + (expiring?.bytes ?? 0);
  try {
    for await (using batch of batches) {
      options.signal.throwIfAborted();
      const before = bytesWritten();
      await permanent.add(batch.permanent);
      if (batch.expiring.length > 0) {
        expiring ??= await createGenerationFile(to.expiring, options);
        await expiring.add(batch.expiring);
      }
      for (const entries of [batch.permanent, batch.expiring]) await options.onEntries(to.permanent.name, entries);
      expired += batch.expired;
      const entries = batch.permanent.length + batch.expiring.length + batch.expired;
      const bytes = bytesWritten() - before;
      options.meter.add({ entries, bytes });
      await options.throttle?.(Math.max(bytes, batch.wasReadSingly ? largeEntryBytes * entries : 0), options.signal);
    }
    return {
      permanent: { path: to.permanent.path, ...(await permanent.finish()) },
      expiring: expiring && { path: to.expiring.path, ...(await expiring.finish()) },
      expired,
    };
  } catch (error) {
    await permanent.abort();
    await expiring?.abort();
    throw error;
  }
}
