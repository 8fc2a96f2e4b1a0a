import { rm } from "node:fs/promises";
import { Worker } from "node:worker_threads";
import { createSemaphore, type Semaphore } from "../../lib/semaphore.ts";
import type { FileDigests } from "../format/file-digests.ts";
import type { Entry, MapFileHeader } from "../format/map-file-binary-layout.ts";
import type { BlockCounts } from "../format/read-and-verify-map-file.ts";
import { type BlockFile, encodeSingleEntryBlock } from "../format/write-compressed-blocks.ts";
import { type FileProcessor, localFileProcessor } from "./file-processor-interface.ts";
import { deserializeError, type WorkerMessage, type WorkerRequest, type WorkerResponse } from "./messages.ts";

const blockBytes = 1024 * 1024;
/** The worker's entry point is next to this module, both in the sources and in the bundle. */
const workerEntryPoint = new URL(
  import.meta.url.endsWith(".ts") ? "worker-main.ts" : "archive-thread.mjs",
  import.meta.url,
);

/**
 * The main thread writes every third file, and the worker writes the rest. The main thread's share is smaller because
 * it also reads from the members, which takes a third of the total time of both threads.
 */
const mainThreadFileInterval = 3;

/**
 * Distributes an archive's files between the main thread, which also reads from the members, and a worker thread. A
 * single CPU would otherwise be the bottleneck. A third thread would have no CPU to run on.
 */
export function startWorkerThread(): FileProcessor & AsyncDisposable {
  const thread = new WorkerConnection();
  const shared = { blocks: new BlockPool(), large: createSemaphore(1) };
  let created = 0;
  let isMainThreadChecking = false;
  return {
    async create(path, header, digests) {
      created += 1;
      if (created % mainThreadFileInterval === 0) return localFileProcessor.create(path, header, digests);
      const file = new WorkerBlockFile(thread, { path, digests, ...shared });
      await file.create(header);
      return file;
    },
    async check(path, expected, digests, onBlock) {
      if (isMainThreadChecking) {
        await thread.request({ kind: "check", path, expected, known: digests.find(path) }, { onBlock });
        return;
      }
      isMainThreadChecking = true;
      try {
        await localFileProcessor.check(path, expected, digests, onBlock);
      } finally {
        isMainThreadChecking = false;
      }
    },
    [Symbol.asyncDispose]: () => thread.end(),
  };
}

interface PendingRequest {
  readonly onBlock: ((counts: BlockCounts) => void) | undefined;
  resolve(value: WorkerResponse): void;
  reject(error: unknown): void;
}

class WorkerConnection {
  readonly #worker = new Worker(workerEntryPoint);
  readonly #pendingRequests = new Map<number, PendingRequest>();
  #requestCount = 0;
  #failure: Error | undefined;

  constructor() {
    this.#worker.on("message", (reply: WorkerMessage) => this.#take(reply));
    this.#worker.on("error", (error: Error) => this.#fail(error));
    this.#worker.on("exit", () => this.#fail(new Error("the thread that writes the archive's files has ended")));
  }

  request(
    request: WorkerRequest,
    {
      onBlock,
      transfer = [],
    }: { readonly onBlock?: PendingRequest["onBlock"]; readonly transfer?: readonly ArrayBuffer[] } = {},
  ): Promise<WorkerResponse> {
    return new Promise((resolve, reject) => {
      if (this.#failure) {
        reject(this.#failure);
        return;
      }
      const number = this.#requestCount++;
      this.#pendingRequests.set(number, { onBlock, resolve, reject });
      this.#worker.postMessage({ number, request }, [...transfer]);
    });
  }

  async end(): Promise<void> {
    await this.#worker.terminate();
  }

  #take(reply: WorkerMessage): void {
    const pending = this.#pendingRequests.get(reply.number);
    if (!pending) return;
    if ("counts" in reply) {
      try {
        pending.onBlock?.(reply.counts);
      } catch (error) {
        this.#pendingRequests.delete(reply.number);
        pending.reject(error);
      }
      return;
    }
    this.#pendingRequests.delete(reply.number);
    if ("error" in reply) pending.reject(deserializeError(reply.error));
    else pending.resolve(reply.value);
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    for (const { reject } of this.#pendingRequests.values()) reject(this.#failure);
    this.#pendingRequests.clear();
  }
}

interface WorkerFileContext {
  readonly path: string;
  readonly digests: FileDigests;
  readonly blocks: BlockPool;
  /**
   * Allows only one entry that is larger than a block in flight at a time, because each needs twice its size in memory.
   */
  readonly large: Semaphore;
}

/**
 * A file that the worker thread writes. Its block is transferred to the worker and back, because copying into shared
 * memory is slower.
 */
class WorkerBlockFile implements BlockFile {
  static #created = 0;
  block: Buffer;
  readonly #file = WorkerBlockFile.#created++;
  readonly #thread: WorkerConnection;
  readonly #shared: WorkerFileContext;
  #isOpen = true;

  constructor(thread: WorkerConnection, shared: WorkerFileContext) {
    this.#thread = thread;
    this.#shared = shared;
    this.block = shared.blocks.take();
  }

  async create(header: MapFileHeader): Promise<void> {
    const { path } = this.#shared;
    try {
      await this.#thread.request({ kind: "create", file: this.#file, path, header });
    } catch (error) {
      this.#release();
      throw error;
    }
  }

  async store(bytes: number, entries: number): Promise<void> {
    const given = this.block.buffer as ArrayBuffer;
    const request = { kind: "store", file: this.#file, block: given, bytes, entries } as const;
    const { block = given } = await this.#thread.request(request, { transfer: [given] });
    this.block = Buffer.from(block);
  }

  async storeLarge(entry: Entry): Promise<void> {
    const release = await this.#shared.large.acquire();
    try {
      const block = encodeSingleEntryBlock(entry).buffer as ArrayBuffer;
      await this.#thread.request({ kind: "storeLarge", file: this.#file, block }, { transfer: [block] });
    } finally {
      release();
    }
  }

  async finish(content: Parameters<BlockFile["finish"]>[0]) {
    const { totals, known } = await this.#thread.request({ kind: "finish", file: this.#file, content });
    this.#release();
    if (!totals) throw new Error("internal error: the worker returned no totals");
    const { path, digests } = this.#shared;
    if (known) digests.add(path, known);
    return totals;
  }

  async abort(): Promise<void> {
    // The worker no longer tracks a file that it has finished.
    if (!this.#isOpen) return rm(this.#shared.path, { force: true });
    await this.#thread.request({ kind: "abort", file: this.#file });
    this.#release();
  }

  #release(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#shared.blocks.give(this.block);
  }
}

/** A pool of block buffers that successive files reuse, because an archive may have thousands of files. */
class BlockPool {
  readonly #free: Buffer[] = [];

  take(): Buffer {
    return this.#free.pop() ?? Buffer.allocUnsafeSlow(blockBytes);
  }

  give(block: Buffer): void {
    // An empty block cannot be reused: its memory had been transferred to the worker when the worker failed.
    if (block.length > 0) this.#free.push(block);
  }
}
