import type { ChannelLimits } from "../protocol/long-lived-member-connection.ts";

/** The limits for copying data. They keep memory use independent of the amount of data. */
export interface CopyLimits extends ChannelLimits {
  /** The approximate size of one batch that is read. */
  readonly batchBytes: number;
  /** The approximate size of one write request. */
  readonly requestBytes: number;
  /** The maximum number of write requests in flight, across all members. */
  readonly requestsInFlight: number;
  /** The maximum memory of a writer, including buffered entries and requests in flight. */
  readonly bufferBytes: number;
}

export const defaultCopyLimits: CopyLimits = {
  connectMillis: 5_000,
  idleMillis: 60_000,
  batchBytes: 1024 * 1024,
  requestBytes: 128 * 1024,
  requestsInFlight: 32,
  bufferBytes: 32 * 1024 * 1024,
  // Several values of the maximum size can happen to be in the same batch.
  responseBytes: 256 * 1024 * 1024,
  valueBytes: 64 * 1024 * 1024,
};
