export interface StoredObject {
  readonly key: string;
  readonly bytes: number;
  readonly changedAt: Date;
}

/**
 * A multipart upload that was never completed. Its parts do not appear in object listings, but cost as much as objects.
 */
export interface UnfinishedUpload {
  readonly key: string;
  readonly id: string;
  readonly startedAt: Date;
}

/**
 * An S3 bucket or an Azure container. Transient failures are retried. Any other becomes a StorageError, which names the
 * object and never contains credentials.
 */
export interface Bucket extends Disposable {
  objectUrl(key: string): string;
  objects(prefix: string, signal: AbortSignal): AsyncIterable<StoredObject>;
  /** The store verifies a checksum. */
  put(key: string, bytes: Buffer | string, signal: AbortSignal): Promise<void>;
  /** The object appears only after all parts have arrived. Each part but the last has at least 5 MiB. */
  putParts(key: string, parts: AsyncIterable<Buffer>, signal: AbortSignal): Promise<void>;
  read(key: string, signal: AbortSignal): AsyncIterable<Buffer>;
  /** A missing object is not an error. */
  remove(key: string, signal: AbortSignal): Promise<void>;
  /** Absent if the store discards the parts of unfinished uploads by itself. */
  unfinishedUploads?(prefix: string, signal: AbortSignal): AsyncIterable<UnfinishedUpload>;
  abort?(upload: UnfinishedUpload, signal: AbortSignal): Promise<void>;
}
