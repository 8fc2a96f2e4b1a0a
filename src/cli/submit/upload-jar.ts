/** Sends a JAR to the cluster through a port-forward. Only the parts that the cluster lacks are sent, so an upload resumes. */

import process from "node:process";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import {
  type JarId,
  type JarPart,
  listStoredJars,
  removeJars,
  reserveAndWrite,
  splitJar,
} from "../../engine/deploy/stored-jars.ts";
import { EngineError, MalformedError, NoAnswerError } from "../../engine/protocol/errors.ts";
import { TransportError } from "../../kube/errors.ts";
import { createMemberTunnel } from "../../tunnel/member-tunnel.ts";
import type { Session } from "../api-server-session.ts";
import { Refused } from "../errors.ts";
import { type Ask, findMember, forwardToMember } from "../sql/find-member.ts";
import type { Terminal } from "../terminal-output-formatting.ts";
import { requireRoom, waitUntilUploadable } from "./check-cluster.ts";
import { createProgressBar } from "./progress-bar.ts";
import type { JarFile } from "./read-jar-file.ts";

interface Upload {
  readonly cluster: JetCluster;
  readonly jetJob: string;
  readonly jar: JarFile;
}

const maxBatchParts = 16;
const batchMillis = 1_000;

/** @throws Refused, or an error of the API server */
export async function uploadJar(session: Session, terminal: Terminal, upload: Upload): Promise<void> {
  const { jetJob, jar } = upload;
  const cluster = await waitUntilUploadable(session, upload.cluster, terminal);
  const member = await findMember(session, cluster);
  const ended = new AbortController();
  const tunnel = createMemberTunnel((_, signal) => forwardToMember(session, member, signal), ended.signal);
  const ask: Ask = (action) => tunnel.use(member, action);
  const id = { jetJob, sha256: jar.sha256 };
  const parts = splitJar(id, jar.content);
  const bar = createProgressBar(terminal, jar.content.length);
  try {
    await ask((engine) => reserveAndWrite(engine, id, []));
    await ask((engine) => removeJars(engine, { isUnused: ({ isComplete }) => !isComplete }));
    const missing = await findMissing(ask, parts);
    if (missing.length === 0) return terminal.printError(`${jar.name} is already in the cluster\n`);
    requireRoom(session, cluster, jar, sizeOf(missing));
    await sendParts(ask, id, missing, (left) => bar.show(jar.content.length - sizeOf(left)));
    if ((await findMissing(ask, parts)).length > 0)
      throw interrupted(jar, "another upload or the loss of a member removed parts of it");
  } catch (error) {
    const isExpected = [NoAnswerError, EngineError, MalformedError, TransportError].some(
      (kind) => error instanceof kind,
    );
    throw isExpected ? interrupted(jar, `${member.pod}: ${(error as Error).message}`) : error;
  } finally {
    bar.end();
    ended.abort();
  }
}

function interrupted({ name }: JarFile, cause: string): Refused {
  return new Refused(
    `the upload of ${name} was interrupted (${cause}). No job was changed. Run the command again to continue it.`,
  );
}

const sizeOf = (parts: readonly JarPart[]) => parts.reduce((sum, { bytes }) => sum + bytes.length, 0);

async function findMissing(ask: Ask, parts: readonly JarPart[]): Promise<JarPart[]> {
  const stored = new Set((await ask(listStoredJars)).flatMap(({ keys }) => keys));
  return parts.filter(({ key }) => !stored.has(key));
}

/** Batches grow while they are fast, so that a distant cluster gets few round trips and a slow link meets the deadline. */
async function sendParts(
  ask: Ask,
  id: JarId,
  parts: readonly JarPart[],
  show: (left: readonly JarPart[]) => void,
): Promise<void> {
  const canceled = new AbortController();
  const cancel = () => canceled.abort();
  process.once("SIGINT", cancel);
  try {
    const left = [...parts];
    show(left);
    for (let count = 1; left.length > 0 && !canceled.signal.aborted;) {
      const batch = left.splice(0, count);
      const startedAt = performance.now();
      await ask((engine) => reserveAndWrite(engine, id, batch));
      count = performance.now() - startedAt < batchMillis ? Math.min(2 * count, maxBatchParts) : Math.ceil(count / 2);
      show(left);
    }
  } finally {
    process.off("SIGINT", cancel);
  }
  if (!canceled.signal.aborted) return;
  await ask((engine) => removeJars(engine, { isUnused: ({ isComplete }) => !isComplete, release: id.jetJob }));
  throw new Refused("the upload was canceled. No job was changed.");
}
