import { hash } from "node:crypto";
import type { Readable } from "node:stream";
import { setTimeout as pause } from "node:timers/promises";
import {
  AbortMultipartUploadCommand,
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  type ListMultipartUploadsCommandInput,
  type ListMultipartUploadsCommandOutput,
  ListObjectsV2Command,
  type ListObjectsV2CommandOutput,
  PutObjectCommand,
  type S3Client,
  UploadPartCommand,
} from "@aws-sdk/client-s3";
import type { Pace } from "../pace.ts";
import { usualSilenceMillis } from "./patience.ts";
import { StorageError, storageError } from "./storage-error.ts";

export interface StoredObject {
  readonly key: string;
  readonly bytes: number;
  readonly changedAt: Date;
}

/** Parts of an object that nobody has put together: they are in no list of objects, and cost as much. */
export interface UnfinishedUpload {
  readonly key: string;
  readonly id: string;
  readonly begunAt: Date;
}

/** How often the rest of an object is asked for when connections end without a byte of it. */
const mostLosses = 5;
const lossPauseMillis = 500;
/** For what is cleaned up after a failure or a signal. */
const abortMillis = 5_000;

/**
 * What S3 does, in one place. The library repeats requests that fail for a reason that may pass; all that it throws in the end names the
 * key, and no credentials.
 */
export class Bucket {
  readonly name: string;
  readonly #client: S3Client;
  readonly #pace: Pace | undefined;
  readonly #silenceMillis: number;

  /** @param pace of what is sent */
  constructor(name: string, client: S3Client, pace?: Pace, silenceMillis = usualSilenceMillis) {
    this.name = name;
    this.#client = client;
    this.#pace = pace;
    this.#silenceMillis = silenceMillis;
  }

  placeOf(key: string): string {
    return `s3://${this.name}/${key}`;
  }

  /** All pages. @throws StorageError */
  async *objects(prefix: string, signal: AbortSignal): AsyncGenerator<StoredObject, void, void> {
    let token: string | undefined;
    do {
      const wanted = { Bucket: this.name, Prefix: prefix, ...(token !== undefined && { ContinuationToken: token }) };
      const page = await this.#ask(prefix, signal, (options) =>
        this.#client.send(new ListObjectsV2Command(wanted), options),
      );
      requireListing(page, this.placeOf(prefix));
      for (const { Key: key = "", Size: bytes = 0, LastModified: changedAt = new Date(0) } of page.Contents ?? []) {
        yield { key, bytes, changedAt };
      }
      token = page.IsTruncated ? page.NextContinuationToken : undefined;
    } while (token !== undefined);
  }

  /** All pages. @throws StorageError */
  async *unfinishedUploads(prefix: string, signal: AbortSignal): AsyncGenerator<UnfinishedUpload, void, void> {
    let after: Pick<ListMultipartUploadsCommandInput, "KeyMarker" | "UploadIdMarker"> | undefined = {};
    while (after) {
      const wanted: ListMultipartUploadsCommandInput = { Bucket: this.name, Prefix: prefix, ...after };
      const page: ListMultipartUploadsCommandOutput = await this.#ask(prefix, signal, (options) =>
        this.#client.send(new ListMultipartUploadsCommand(wanted), options),
      );
      for (const { Key: key = "", UploadId: id = "", Initiated: begunAt = new Date(0) } of page.Uploads ?? []) {
        yield { key, id, begunAt };
      }
      const { IsTruncated: isMore, NextKeyMarker: KeyMarker, NextUploadIdMarker: UploadIdMarker } = page;
      after = isMore && KeyMarker ? { KeyMarker, ...(UploadIdMarker && { UploadIdMarker }) } : undefined;
    }
  }

  /** The store checks the bytes against the checksum that goes with them. @throws StorageError */
  async put(key: string, bytes: Buffer | string, signal: AbortSignal): Promise<void> {
    await this.#pace?.(bytes.length, signal);
    const object = { Bucket: this.name, Key: key, ...checkedBody(bytes) };
    await this.#ask(key, signal, (options) => this.#client.send(new PutObjectCommand(object), options));
  }

  /**
   * One part after the other, each checked by the store. There is no object before all have come, and after a failure no part of it.
   * @param parts of 5 MiB at least, but for the last one
   * @throws StorageError, and whatever `parts` throws
   */
  async putParts(key: string, parts: AsyncIterable<Buffer>, signal: AbortSignal): Promise<void> {
    const id = await this.#begin(key, signal);
    try {
      const done: CompletedPart[] = [];
      for await (const bytes of parts) {
        await this.#pace?.(bytes.length, signal);
        const part = { Bucket: this.name, Key: key, UploadId: id, PartNumber: done.length + 1, ...checkedBody(bytes) };
        const { ETag } = await this.#ask(key, signal, (options) =>
          this.#client.send(new UploadPartCommand(part), options),
        );
        done.push({ PartNumber: part.PartNumber, ETag });
      }
      await this.#complete(key, id, done, signal);
    } catch (error) {
      // What is left then is aborted before a later upload.
      await this.abort({ key, id }, AbortSignal.timeout(abortMillis)).catch(() => {});
      throw error;
    }
  }

  /** @throws StorageError */
  async abort({ key, id }: Pick<UnfinishedUpload, "key" | "id">, signal: AbortSignal): Promise<void> {
    const upload = { Bucket: this.name, Key: key, UploadId: id };
    await this.#ask(key, signal, (options) =>
      this.#client.send(new AbortMultipartUploadCommand(upload), options),
    ).catch(ignoreMissing);
  }

  /**
   * All bytes of an object. The library repeats requests, but no answer that ends in the middle: here the rest of it is asked for.
   * @throws StorageError
   */
  async *read(key: string, signal: AbortSignal): AsyncGenerator<Buffer, void, void> {
    let [received, losses] = [0, 0];
    let whole: { readonly bytes: number; readonly tag: string | undefined } | undefined;
    while (!whole || received < whole.bytes) {
      const rest = received === 0 ? {} : { Range: `bytes=${received}-`, ...(whole?.tag && { IfMatch: whole.tag }) };
      const wanted = { Bucket: this.name, Key: key, ...rest };
      const answer = await this.#ask(key, signal, (options) =>
        this.#client.send(new GetObjectCommand(wanted), options),
      );
      whole ??= { bytes: answer.ContentLength ?? 0, tag: answer.ETag };
      try {
        for await (const bytes of untilSilent(answer.Body as Readable, this.#silenceMillis)) {
          received += bytes.length;
          losses = 0;
          yield bytes;
        }
        if (received < whole.bytes) throw new Error(`the answer ended after ${received} of ${whole.bytes} bytes`);
      } catch (error) {
        signal.throwIfAborted();
        losses += 1;
        if (losses === mostLosses) throw await this.#errorOf(key, error);
        await pause(lossPauseMillis * losses, undefined, { signal });
      }
    }
  }

  /** One by one: some stores cannot remove several at once. It is no error if there is none. @throws StorageError */
  async remove(key: string, signal: AbortSignal): Promise<void> {
    const object = { Bucket: this.name, Key: key };
    await this.#ask(key, signal, (options) => this.#client.send(new DeleteObjectCommand(object), options)).catch(
      ignoreMissing,
    );
  }

  async #begin(key: string, signal: AbortSignal): Promise<string> {
    const upload = { Bucket: this.name, Key: key };
    const { UploadId: id = "" } = await this.#ask(key, signal, (options) =>
      this.#client.send(new CreateMultipartUploadCommand(upload), options),
    );
    return id;
  }

  async #complete(key: string, id: string, parts: CompletedPart[], signal: AbortSignal): Promise<void> {
    const upload = { Bucket: this.name, Key: key, UploadId: id, MultipartUpload: { Parts: parts } };
    try {
      await this.#ask(key, signal, (options) => this.#client.send(new CompleteMultipartUploadCommand(upload), options));
    } catch (error) {
      // The answer to a first request was lost, and this is that of the second one. The list of objects tells whether it is so.
      if ((error as StorageError).code !== "NoSuchUpload") throw error;
    }
  }

  async #ask<T>(
    key: string,
    signal: AbortSignal,
    request: (options: { abortSignal: AbortSignal }) => Promise<T>,
  ): Promise<T> {
    try {
      return await request({ abortSignal: signal });
    } catch (error) {
      signal.throwIfAborted();
      throw await this.#errorOf(key, error);
    }
  }

  async #errorOf(key: string, error: unknown): Promise<StorageError> {
    const known = await this.#client.config.credentials().catch(() => undefined);
    const { accessKeyId, secretAccessKey, sessionToken } = known ?? {};
    const secrets = [accessKeyId, secretAccessKey, sessionToken].filter((secret) => secret);
    return storageError(this.placeOf(key), error, secrets as string[]);
  }
}

/** Every S3-compatible store verifies Content-MD5, and buckets with Object Lock require a checksum. */
function checkedBody(bytes: Buffer | string) {
  return { Body: bytes, ContentMD5: hash("md5", bytes, "base64") };
}

/** Amazon S3 answers 204 to the deletion of a missing key, but Google Cloud Storage answers 404. */
function ignoreMissing(error: unknown): void {
  if (error instanceof StorageError && error.status === 404 && error.code !== "NoSuchBucket") return;
  throw error;
}

/** The SDK parses any successful response as a listing, so a web page or a list of buckets would look like an empty bucket. */
function requireListing({ Name, KeyCount, IsTruncated, Contents }: ListObjectsV2CommandOutput, place: string): void {
  if ([Name, KeyCount, IsTruncated, Contents].some((field) => field !== undefined)) return;
  const problem = "the response is not an S3 object listing; check --endpoint and --path-style";
  throw new StorageError(place, "NotAListing", problem);
}

/** The library's own limit does not hold for the body of an answer that began at once. */
async function* untilSilent(body: Readable, millis: number): AsyncGenerator<Buffer, void, void> {
  const silence = setTimeout(() => body.destroy(new Error(`nothing came for ${millis / 1_000} s`)), millis);
  try {
    for await (const bytes of body) {
      yield bytes;
      silence.refresh();
    }
  } finally {
    clearTimeout(silence);
  }
}
