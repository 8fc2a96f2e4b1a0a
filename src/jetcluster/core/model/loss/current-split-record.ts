import type { Ledger } from "../../ledger/ledger.ts";
import type { SplitRecord } from "../../ledger/split-record.ts";
import type { LedgerContext } from "../cluster-context.ts";
import { isSplitNow } from "../membership/splits-and-merges.ts";
import { observationTime } from "../observation.ts";

/**
 * Returns the ledger's record of splits with the evidence of this observation. The members' views show a split that may
 * end without a merge, and the agents report one that the operator did not see.
 */
export function currentSplitRecord(context: LedgerContext): SplitRecord {
  const { ledger, views } = context;
  const { notice, lastMerge = "" } = ledger.splits ?? {};
  const merges = context.members
    .flatMap((member) => (member.known && member.splitReport?.lastSplit) || [])
    .map(({ since, until }) => ({ since: new Date(since).toISOString(), until: new Date(until).toISOString() }))
    .filter(({ until }) => until > lastMerge);
  const merged = sorted(merges.map(({ until }) => until)).at(-1);
  const record = { ...ledger.splits, ...(merged && { lastMerge: merged }) };
  if (!haveClientsBeenAdmitted(ledger)) return record;
  const now = observationTime(context);
  const isSplit = isSplitNow(context);
  const [since] = sorted([notice?.since, ...merges.map((each) => each.since), isSplit ? now : undefined]);
  if (since === undefined) return record;
  const isOver = views.views.length <= 1 && views.joining.length === 0 && views.unknown.length === 0;
  const until = isSplit ? undefined : (merged ?? notice?.until ?? (isOver ? now : undefined));
  return { ...record, notice: { since, ...(until && { until }) } };
}

const sorted = (times: readonly (string | undefined)[]) => times.filter((time) => time !== undefined).sort();

/** Members that start together often form separate clusters at first. A restore checks its members itself. */
function haveClientsBeenAdmitted({ formedSize, operation }: Ledger): boolean {
  return formedSize !== undefined && (operation?.kind !== "Start" || operation.step === "Releasing");
}
