import { hash, randomUUID } from "node:crypto";
import type { ContainerClient } from "@azure/storage-blob";
import type { Throttle } from "../../save/throttle.ts";
import type { Bucket, StoredObject } from "../bucket.ts";
import { readResumably } from "../read-resumably.ts";
import { type StorageError, storageError } from "../storage-error.ts";
import type { AzureClient } from "./create-azure-client.ts";

/** Azure discards the blocks of an unfinished upload after a week. */
export class AzureContainer implements Bucket {
  readonly #url: string;
  readonly #client: AzureClient;
  readonly #throttle: Throttle | undefined;

  /** @param url `azure://account/container` */
  constructor(url: string, client: AzureClient, throttle?: Throttle) {
    this.#url = url;
    this.#client = client;
    this.#throttle = throttle;
  }

  [Symbol.dispose](): void {
    this.#client[Symbol.dispose]();
  }

  objectUrl(key: string): string {
    return `${this.#url}/${key}`;
  }

  async *objects(prefix: string, abortSignal: AbortSignal): AsyncGenerator<StoredObject, void, void> {
    try {
      const container = await this.#client.container();
      for await (const { name, properties } of container.listBlobsFlat({ prefix, abortSignal })) {
        yield { key: name, bytes: properties.contentLength ?? 0, changedAt: properties.lastModified };
      }
    } catch (error) {
      throw this.#errorOf(prefix, error, abortSignal);
    }
  }

  put(key: string, bytes: Buffer | string, signal: AbortSignal): Promise<void> {
    return this.putParts(key, [typeof bytes === "string" ? Buffer.from(bytes) : bytes], signal);
  }

  async putParts(
    key: string,
    parts: AsyncIterable<Buffer> | Iterable<Buffer>,
    abortSignal: AbortSignal,
  ): Promise<void> {
    const blocks: string[] = [];
    for await (const bytes of parts) {
      await this.#throttle?.(bytes.length, abortSignal);
      const id = btoa(randomUUID());
      const options = { abortSignal, transactionalContentMD5: hash("md5", bytes, "buffer") };
      await this.#request(key, abortSignal, (container) =>
        container.getBlockBlobClient(key).stageBlock(id, bytes, bytes.length, options),
      );
      blocks.push(id);
    }
    await this.#request(key, abortSignal, (container) =>
      container.getBlockBlobClient(key).commitBlockList(blocks, { abortSignal }),
    );
  }

  read(key: string, abortSignal: AbortSignal): AsyncIterable<Buffer> {
    const open = async (offset: number, tag: string | undefined) => {
      const options = { abortSignal, conditions: { ...(tag && { ifMatch: tag }) } };
      const { readableStreamBody, contentLength, etag } = await this.#request(key, abortSignal, (container) =>
        container.getBlobClient(key).download(offset, undefined, options),
      );
      return { body: readableStreamBody as AsyncIterable<Buffer>, bytes: contentLength ?? 0, tag: etag };
    };
    const lost = { code: "ECONNRESET", message: "the connection was lost repeatedly" };
    return readResumably(open, () => this.#errorOf(key, lost, abortSignal), abortSignal);
  }

  async remove(key: string, abortSignal: AbortSignal): Promise<void> {
    await this.#request(key, abortSignal, (container) => container.getBlobClient(key).deleteIfExists({ abortSignal }));
  }

  async #request<T>(key: string, signal: AbortSignal, send: (container: ContainerClient) => Promise<T>): Promise<T> {
    try {
      return await send(await this.#client.container());
    } catch (error) {
      throw this.#errorOf(key, error, signal);
    }
  }

  #errorOf(key: string, error: unknown, signal: AbortSignal): StorageError {
    signal.throwIfAborted();
    const { name, code = name, message, statusCode } = error as Error & { code?: string; statusCode?: number };
    const failure = {
      name: code === "ENOTFOUND" ? "AzureHostNotFound" : code,
      // The other lines have the request's ID and time, which would change the status at every retry.
      message: message.split("\n", 1)[0],
      $metadata: { httpStatusCode: statusCode },
    };
    return storageError(this.objectUrl(key), failure, [...this.#client.secrets]);
  }
}
