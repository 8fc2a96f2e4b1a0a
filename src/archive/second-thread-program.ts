import { parentPort } from "node:worker_threads";
import { releaseMemory } from "../engine/release-memory.ts";
import { createBlockFile, type OwnBlockFile } from "./block-file.ts";
import { FileDigests } from "./file-digests.ts";
import { inThisThread } from "./file-work.ts";
import { type Answer, type Question, type Reply, sentError } from "./thread-messages.ts";

/** The entry point of the worker thread that src/archive/second-thread.ts starts. It writes files and verifies them. */
const files = new Map<number, { readonly path: string; readonly file: OwnBlockFile }>();
const digests = new FileDigests();

const reply = (message: Reply, transfer: ArrayBuffer[] = []) => parentPort?.postMessage(message, transfer);

parentPort?.on("message", async ({ number, question }: { number: number; question: Question }) => {
  try {
    const value = await answer(number, question);
    reply({ number, value }, value.block ? [value.block] : []);
  } catch (error) {
    reply({ number, error: sentError(error) });
  }
});

async function answer(number: number, question: Question): Promise<Answer> {
  if (question.does === "check") {
    const { path, expected, known } = question;
    if (known) digests.add(path, known);
    await inThisThread.check(path, expected, digests, (counts) => reply({ number, counts }));
    return {};
  }
  if (question.does === "create") {
    const { path, header } = question;
    files.set(question.file, { path, file: await createBlockFile(path, header, { digests }) });
    return {};
  }
  const open = files.get(question.file);
  if (!open) throw new Error(`no file ${question.file}: this is a defect`);
  return await write(open, question);
}

async function write(
  { path, file }: { readonly path: string; readonly file: OwnBlockFile },
  question: Exclude<Question, { does: "check" | "create" }>,
): Promise<Answer> {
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
