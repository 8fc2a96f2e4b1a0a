import { parentPort } from "node:worker_threads";
import { releaseMemory } from "../../engine/free-buffer-memory.ts";
import { FileDigests } from "../format/file-digests.ts";
import { createBlockFile, type LocalBlockFile } from "../format/write-compressed-blocks.ts";
import { localFileProcessor } from "./file-processor-interface.ts";
import { serializeError, type WorkerMessage, type WorkerRequest, type WorkerResponse } from "./messages.ts";

/**
 * The entry point of the worker thread that src/archive/worker/worker-thread.ts starts. It writes files and verifies
 * them.
 */
const files = new Map<number, { readonly path: string; readonly file: LocalBlockFile }>();
const digests = new FileDigests();

const reply = (message: WorkerMessage, transfer: ArrayBuffer[] = []) => parentPort?.postMessage(message, transfer);

parentPort?.on("message", async ({ number, request }: { number: number; request: WorkerRequest }) => {
  try {
    const value = await handleRequest(number, request);
    reply({ number, value }, value.block ? [value.block] : []);
  } catch (error) {
    reply({ number, error: serializeError(error) });
  }
});

async function handleRequest(number: number, request: WorkerRequest): Promise<WorkerResponse> {
  if (request.kind === "check") {
    const { path, expected, known } = request;
    if (known) digests.add(path, known);
    await localFileProcessor.check(path, expected, digests, (counts) => reply({ number, counts }));
    return {};
  }
  if (request.kind === "create") {
    const { path, header } = request;
    files.set(request.file, { path, file: await createBlockFile(path, header, { digests }) });
    return {};
  }
  const open = files.get(request.file);
  if (!open) throw new Error(`internal error: file ${request.file} is not open`);
  return await handleWriteRequest(open, request);
}

async function handleWriteRequest(
  { path, file }: { readonly path: string; readonly file: LocalBlockFile },
  request: Exclude<WorkerRequest, { kind: "check" | "create" }>,
): Promise<WorkerResponse> {
  switch (request.kind) {
    case "store": {
      const { block, bytes, entries } = request;
      await file.write(Buffer.from(block, 0, bytes), entries);
      return { block };
    }
    case "storeLarge": {
      const block = Buffer.from(request.block);
      const written = file.write(block, 1);
      releaseMemory(block);
      await written;
      return {};
    }
    case "finish": {
      const totals = await file.finish(request.content);
      files.delete(request.file);
      return { totals, known: digests.find(path) };
    }
    case "abort":
      await file.abort();
      files.delete(request.file);
      return {};
  }
}
