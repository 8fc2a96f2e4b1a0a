import type { FileContent } from "./block-file.ts";
import type { BlockCounts } from "./block-reader.ts";
import { ArchiveError } from "./errors.ts";
import type { KnownFile } from "./file-digests.ts";
import type { ExpectedFile } from "./file-work.ts";
import type { FileTotals, MapFileHeader } from "./format.ts";

/** A request to the worker thread. Files that are being written are identified by number. */
export type Question =
  | { readonly does: "create"; readonly file: number; readonly path: string; readonly header: MapFileHeader }
  /** Stores the first `bytes` bytes of the block. The response transfers the buffer back. */
  | {
      readonly does: "store";
      readonly file: number;
      readonly block: ArrayBuffer;
      readonly bytes: number;
      readonly entries: number;
    }
  /** Stores a block that consists of a single entry. */
  | { readonly does: "storeLarge"; readonly file: number; readonly block: ArrayBuffer }
  | { readonly does: "finish"; readonly file: number; readonly content: FileContent }
  | { readonly does: "abort"; readonly file: number }
  | {
      readonly does: "check";
      readonly path: string;
      readonly expected: ExpectedFile;
      readonly known: KnownFile | undefined;
    };

export interface Answer {
  /** Set in the response to `store`. */
  readonly block?: ArrayBuffer;
  /** Set in the response to `finish`. */
  readonly totals?: FileTotals;
  readonly known?: KnownFile | undefined;
}

/** A message about the request with this number. A check sends the counts of each block before its final response. */
export type Reply = { readonly number: number } & (
  | { readonly counts: BlockCounts }
  | { readonly value: Answer }
  | { readonly error: SentError }
);

/** An error in serialized form, because its class is lost when it is sent between threads. */
export interface SentError {
  readonly name: string;
  readonly message: string;
  readonly file: string | undefined;
  readonly code: string | undefined;
}

export function sentError(error: unknown): SentError {
  const { name, message } = error instanceof Error ? error : new Error(String(error));
  const { code } = error as { readonly code?: string };
  return { name, message, file: error instanceof ArchiveError ? error.file : undefined, code };
}

export function receivedError({ name, message, file, code }: SentError): Error {
  const error = file === undefined ? new Error(message) : new ArchiveError(file, message.replace(`${file}: `, ""));
  return Object.assign(error, { name, ...(code !== undefined && { code }) });
}
