/** Prepares the CREATE JOB statements of SQL jobs for storage in the ledger and for resubmission. */

import { withoutSecrets } from "../../../../lib/mask-secrets.ts";

const blanks = String.raw`(?:\s|--[^\n]*\n|/\*(?:[^*]|\*(?!/))*\*/)`;
const literal = "'(?:[^']|'')*'(?!')";
const identifier = String.raw`(?:"(?:[^"]|"")*"(?!")|[\p{L}\p{N}_$]+)`;
const head = new RegExp(
  `^${blanks}*CREATE${blanks}+JOB${blanks}+(?:IF${blanks}+NOT${blanks}+EXISTS${blanks}+)?${identifier}`,
  "iu",
);
const optionList = new RegExp(String.raw`^${blanks}*OPTIONS${blanks}*\(((?:${blanks}|${literal}|[=,])*)\)`, "iu");
const optionTokens = new RegExp(`${blanks}|${literal}`, "gu");

const snapshotOption = "'initialSnapshotName'";

/**
 * Rewrites a CREATE JOB statement so that the job starts from the given exported snapshot, or from nothing.
 * Returns undefined for any other text.
 */
export function withInitialSnapshot(statement: string, snapshot: string | undefined): string | undefined {
  const [start] = head.exec(statement) ?? [];
  if (start === undefined) return undefined;
  const [clause = "", list = ""] = optionList.exec(statement.slice(start.length)) ?? [];
  const literals = (list.match(optionTokens) ?? []).filter((token) => token.startsWith("'"));
  const options = literals.flatMap((key, at) =>
    at % 2 === 0 && key !== snapshotOption ? [`${key}=${literals[at + 1]}`] : [],
  );
  if (snapshot !== undefined) options.push(`${snapshotOption}='${snapshot.replaceAll("'", "''")}'`);
  const rest = statement.slice(start.length + clause.length).trimStart();
  return [start, ...(options.length > 0 ? [`OPTIONS (${options.join(", ")})`] : []), rest].join(" ");
}

/** The ledger is an annotation, so it keeps statements only up to these sizes in bytes. */
const statementLimit = { each: 3_000, all: 20_000 } as const;

/**
 * Returns the statements to record in the ledger, by job ID. A statement that does not fit is recorded as an empty
 * text.
 */
export function recordedStatements(
  jobs: readonly { readonly id: string; readonly statement?: string | undefined }[],
): Map<string, string> {
  const recorded = new Map<string, string>();
  let remainingBytes: number = statementLimit.all;
  for (const { id, statement } of jobs) {
    if (statement === undefined) continue;
    const bytes = Buffer.byteLength(JSON.stringify(statement));
    const fits = bytes <= Math.min(remainingBytes, statementLimit.each);
    if (fits) remainingBytes -= bytes;
    recorded.set(id, fits ? withoutSecrets(statement) : "");
  }
  return recorded;
}
