/**
 * Runs SQL statements and shows maps. Each call chooses a member and connects anew, so an open shell outlives rolling
 * updates and idle timeouts, and cannot write to a cluster that has begun to stop.
 */

import { addAbortListener } from "node:events";
import type { RawEntry } from "../../engine/protocol/serialized-entries.ts";
import { listMapNames, readMapSizes, type SendAll, sampleEntries } from "../../engine/sql/browse-maps.ts";
import type { Value } from "../../engine/sql/describe-value.ts";
import type { OfficialClient } from "../../engine/sql/official-client.ts";
import type { Member } from "../../tunnel/member-tunnel.ts";
import type { Session } from "../api-server-session.ts";
import { Refused } from "../errors.ts";
import { readCluster } from "../fetch-clusters.ts";
import { type Ask, findMember, withTunnel } from "./find-member.ts";
import { printRows, type RowOutput } from "./print-rows.ts";
import type { SqlStatement } from "./split-sql-statements.ts";
import { withOfficialClient } from "./with-official-client.ts";

export interface QueryContext extends RowOutput {
  readonly session: Session;
  /** The cluster's name as the user typed it. */
  readonly cluster: string;
  readonly signal: AbortSignal;
}

export const defaultEntryLimit = 20;

/**
 * Runs the statements in order, and stops at the first that fails.
 * @param source the name of the file, for error messages
 * @throws Refused, or an error of the API server
 */
export async function runStatements(
  context: QueryContext,
  statements: readonly SqlStatement[],
  source?: string,
): Promise<void> {
  const { session, cluster, terminal, signal } = context;
  const member = await chooseMember(session, cluster, signal);
  let place = "";
  await withOfficialClient(session, member, signal, async (client) => {
    for (const [index, { text, line }] of statements.entries()) {
      place = errorPrefix({ source, line, index, total: statements.length });
      const result = await client.execute(text);
      const count = result && (await printRows(result, context));
      if (terminal.columns !== undefined) terminal.printError(outcome(count));
    }
  }).catch((error: unknown) => {
    throw error instanceof Refused ? new Refused(place + error.message) : error;
  });
}

interface StatementPlace {
  readonly source?: string | undefined;
  readonly line: number;
  readonly index: number;
  readonly total: number;
}

/** Names the input line on which a statement begins, because the engine counts lines from there. */
export function errorPrefix({ source, line, index, total }: StatementPlace): string {
  if (source !== undefined) return `${source}, statement at line ${line}: `;
  return total > 1 || line > 1 ? `statement ${index + 1}, which begins at line ${line}: ` : "";
}

/** Ctrl-C does not wait for an API server that is unreachable. The abandoned requests only read. */
function chooseMember(session: Session, cluster: string, signal: AbortSignal): Promise<Member> {
  return new Promise((resolve, reject) => {
    addAbortListener(signal, () => reject(signal.reason));
    readCluster(session, cluster)
      .then((found) => findMember(session, found))
      .then(resolve, reject);
  });
}

/** The engine does not report how many rows a statement has changed. */
const outcome = (count: number | undefined) =>
  count === undefined ? "OK\n" : `${count} ${count === 1 ? "row" : "rows"}\n`;

/** @throws Refused, or an error of the API server */
export function showMaps(context: QueryContext): Promise<void> {
  return withMaps(context, async ({ send, names }) => {
    const sizes = await readMapSizes(send, names);
    const rows = names.map((text, index): Value[] => [
      { kind: "text", text },
      { kind: "literal", text: String(sizes[index]) },
    ]);
    await printRows({ columns: ["name", "entries"], rows }, context);
  });
}

/** @throws Refused, or an error of the API server */
export function showEntries(context: QueryContext, map: string, limit: number): Promise<void> {
  return withMaps(context, async ({ send, names, member, partitionCount }) => {
    if (!names.includes(map)) {
      throw new Refused(
        `map "${map}" not found; available maps: ${names.slice(0, 20).join(", ") || "none"}${names.length > 20 ? ", …" : ""}`,
      );
    }
    const [size = 0] = await readMapSizes(send, [map]);
    await withOfficialClient(context.session, member, context.signal, async (client) => {
      const rows = decodeEntries(client, sampleEntries(send, map, partitionCount, limit));
      const count = await printRows({ columns: ["key", "value"], rows }, context);
      if (count < size) context.terminal.printError(`${count} of ${size} entries\n`);
    });
  });
}

async function* decodeEntries(client: OfficialClient, entries: AsyncIterable<RawEntry>): AsyncGenerator<Value[]> {
  for await (const { key, value } of entries) yield [await client.decode(key), await client.decode(value)];
}

interface Maps {
  readonly member: Member;
  readonly partitionCount: number;
  readonly names: readonly string[];
  readonly send: SendAll;
}

async function withMaps(
  { session, cluster, signal }: QueryContext,
  action: (maps: Maps) => Promise<void>,
): Promise<void> {
  const member = await chooseMember(session, cluster, signal);
  const browse = async (ask: Ask) => {
    const send: SendAll = (messages) => ask((engine) => Promise.all(messages.map((each) => engine.request(each))));
    const partitionCount = await ask(async ({ peer }) => peer.partitionCount);
    await action({ member, partitionCount, send, names: await listMapNames(send) });
  };
  await withTunnel(session, member, browse, signal);
}
