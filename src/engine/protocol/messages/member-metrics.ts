import type { Message } from "../message.ts";
import { bytesAt, type Field, longField, uuidField } from "../message-field-codec.ts";

export interface CollectedMetrics {
  /** The encoded metrics, which `readMetricsBlob` decodes. */
  readonly blob: Buffer;
  /** Milliseconds since the epoch, on the member's clock. */
  readonly collectedAt: number | undefined;
  /** A request with this sequence number waits for the metrics that follow these. */
  readonly nextSequence: bigint | undefined;
}

/**
 * Requests the metrics that a member collected most recently. The response is undefined if the member collects none.
 */
export function newestMetrics(memberUuid: string, fromSequence = 0n): Message<CollectedMetrics | undefined> {
  const firstSequence = longField(fromSequence);
  const read = (fixed: Buffer, [blobs, times]: readonly Field[]) => {
    if (!Array.isArray(blobs) || blobs.length === 0) return undefined;
    const hasTime = Buffer.isBuffer(times) && times.length >= 8;
    return {
      blob: bytesAt(blobs, blobs.length - 1),
      nextSequence: fixed.length >= 8 ? fixed.readBigInt64LE(fixed.length - 8) : undefined,
      collectedAt: hasTime ? Number(times.readBigInt64LE(times.length - 8)) : undefined,
    };
  };
  return { type: 0x200100, fixed: [uuidField(memberUuid), firstSequence], read };
}

/** Calls `System.gc()` in the member, and responds when that returns. */
export const collectGarbage: Message<void> = { type: 0x200600, read: () => undefined };
