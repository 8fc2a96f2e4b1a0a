/** Accounts for every acknowledged operation, and allows either outcome for the others. This file is pure. */

import { type Audit, type Operation, operationKinds, valueAfter } from "./operations.ts";

export interface Anomaly {
  /** The kind of the acknowledged operation that was undone, or `phantom` for data that no operation explains. */
  readonly kind: (typeof anomalyKinds)[number];
  readonly structure: string;
  readonly key: string;
  /** When the operation was acknowledged. A phantom has no time. */
  readonly at?: number | undefined;
}

const anomalyKinds = [...operationKinds, "phantom"] as const;

/** @param known what earlier audits of this workload have found, which is not returned again */
export function findAnomalies({ operations, maps, queues }: Audit, known: readonly Anomaly[] = []): Anomaly[] {
  const identify = ({ kind, structure, key }: Anomaly | Operation) => `${kind} ${structure} ${key}`;
  const identities = new Set(known.map(identify));
  const isNew = (each: Anomaly | Operation) => !identities.has(identify(each));
  // An item that is known to be lost must not use up the excuse of a later poll without a response.
  const expected = operations.map(
    (each): Operation => (each.kind !== "offer" || isNew(each) ? each : { ...each, outcome: "Failed" }),
  );
  return [...Map.groupBy(expected, ({ structure }) => structure)]
    .flatMap(([name, own]) =>
      own.some(({ kind }) => kind === "offer" || kind === "poll")
        ? checkQueue(name, own, queues[name] ?? [])
        : checkMap(name, own, maps[name] ?? {}),
    )
    .filter(isNew);
}

/** Returns a text such as "3 updates, 1 delete", or "nothing". */
export function formatAnomalies(anomalies: readonly Pick<Anomaly, "kind">[]): string {
  const counts = anomalyKinds.flatMap((kind) => {
    const { length } = anomalies.filter((each) => each.kind === kind);
    return length === 0 ? [] : `${length} ${kind}${length === 1 ? "" : "s"}`;
  });
  return counts.join(", ") || "nothing";
}

export const isAcknowledged = ({ outcome }: Operation) => outcome === "Acknowledged";

const undone = ({ kind, structure, key = "", endedAt }: Operation): Anomaly => ({ kind, structure, key, at: endedAt });

function checkMap(structure: string, operations: readonly Operation[], entries: Audit["maps"][string]): Anomaly[] {
  const byKey = Map.groupBy(operations, ({ key = "" }) => key);
  return [...new Set([...byKey.keys(), ...Object.keys(entries)])].flatMap((key): Anomaly[] => {
    const own = byKey.get(key) ?? [];
    const last = own.findLast(isAcknowledged);
    const allowed = [last, ...own.filter((each) => !isAcknowledged(each))].map((each) => each && valueAfter[each.kind]);
    if (allowed.includes(entries[key])) return [];
    return [last ? undone(last) : { kind: "phantom", structure, key }];
  });
}

/**
 * Each item must have been polled once or still be in the queue. This relies on clients without `redoOperation`, which
 * repeat only requests that were not sent or that a member has rejected. The order of the items is not checked.
 */
function checkQueue(structure: string, operations: readonly Operation[], remaining: readonly string[]): Anomaly[] {
  const { offer: offers = [], poll: polls = [] } = Object.groupBy(operations, ({ kind }) => kind);
  const offered = new Set(offers.map(({ key }) => key));
  const copies = Map.groupBy([...polls.flatMap(({ key }) => key ?? []), ...remaining], (key) => key);
  const surplus = [...copies].flatMap(([key, { length }]): Anomaly[] => {
    if (offered.has(key) && length === 1) return [];
    const poll = offered.has(key) && polls.find((each) => each.key === key);
    return [poll ? undone(poll) : { kind: "phantom", structure, key }];
  });
  const missing = offers.filter((offer) => isAcknowledged(offer) && !copies.has(offer.key ?? ""));
  return [...withoutPossiblyPolled(missing, polls).map(undone), ...surplus];
}

/** A request can still arrive after its client has given up, because the kernel keeps sending it for about this long. */
const lateArrivalMillis = 120_000;

/** Each poll without a response may have taken one item that had been offered by then. */
function withoutPossiblyPolled(missing: readonly Operation[], polls: readonly Operation[]): Operation[] {
  const deadlines = polls
    .filter((poll) => !isAcknowledged(poll))
    .map(({ endedAt = Number.MAX_VALUE }) => endedAt + lateArrivalMillis)
    .sort((a, b) => a - b);
  const unexplained = missing.toSorted((a, b) => a.sentAt - b.sentAt);
  for (const deadline of deadlines) if (unexplained[0] && unexplained[0].sentAt <= deadline) unexplained.shift();
  return unexplained;
}
