import { parentPort } from "node:worker_threads";
import { releaseMemory } from "../../engine/release-memory.ts";
import { createBlockFile, type LocalBlockFile } from "../format/block-file.ts";
import { FileDigests } from "../format/file-digests.ts";
import { localFileProcessor } from "./file-processor.ts";
import { serializeError, type WorkerMessage, type WorkerRequest, type WorkerResponse } from "./messages.ts";

/** The entry point of the worker thread that src/archive/worker/worker-thread.ts starts. It writes files and verifies them. */
const files = new Map<number, { readonly path: string; readonly file: LocalBlockFile }>();
const digests = new FileDigests();

const reply = (message: WorkerMessage, transfer: ArrayBuffer[] = []) => parentPort?.postMessage(message, transfer);

parentPort?.on("message", async ({ number, question }: { number: number; question: WorkerRequest }) => {
  try {
    const value = await handleRequest(number, question);
    reply({ number, value }, value.block ? [value.block] : []);
  } catch (error) {
    reply({ number, error: serializeError(error) });
  }
});

async function handleRequest(number: number, question: WorkerRequest): Promise<WorkerResponse> {
  if (question.does === "check") {
    const { path, expected, known } = question;
    if (known) digests.add(path, known);
    await localFileProcessor.check(path, expected, digests, (counts) => reply({ number, counts }));
    return {};
  }
  if (question.does === "create") {
    const { path, header } = question;
    files.set(question.file, { path, file: await createBlockFile(path, header, { digests }) });
    return {};
  }
  const open = files.get(question.file);
  if (!open) throw new Error(`internal error: file ${question.file} is not open`);
  return await handleWriteRequest(open, question);
}

async function handleWriteRequest(
  { path, file }: { readonly path: string; readonly file: LocalBlockFile },
  question: Exclude<WorkerRequest, { does: "check" | "create" }>,
): Promise<WorkerResponse> {
  switch (question.does) {
    case "store": {
      const { block, bytes, entries } = question;
      await file.write(Buffer.from(block, 0, bytes), entries);
      return { block };
    }
    case "storeLarge": {
      const block = Buffer.from(question.block);
      const written = file.write(block, 1);
      releaseMemory(block);
      await written;
      return {};
    }
    case "finish": {
      const totals = await file.finish(question.content);
      files.delete(question.file);
      return { totals, known: digests.find(path) };
    }
    case "abort":
      await file.abort();
      files.delete(question.file);
      return {};
  }
}
