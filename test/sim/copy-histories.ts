/**
 * A small model of what users and faults do to the copies of one cluster. Every decision comes from src/copies, so that all short
 * histories can be tried. The operator's record is taken to be right when it is written; the other simulations check that.
 */

import { belongsTo, type Copy, chosenMark, dateOfNewCopy, lineageOf, type Mark } from "../../src/copies/catalog.ts";
import { choose } from "../../src/copies/choose.ts";
import { planCatchUp, reviewUpload } from "../../src/copies/mark-uploads.ts";
import { type Policy, prune } from "../../src/copies/prune.ts";

export interface Ledger {
  readonly noted: Copy | undefined;
  /** When a restore went back to that copy. */
  readonly chosenAt?: number | undefined;
  /** The end of the last operation. */
  readonly cutoff: number;
  readonly members: string;
}

interface Cluster {
  readonly uid: string;
  readonly createdAt: number;
  volume: readonly Copy[];
  lineage: readonly string[];
  ledger: Ledger;
  /** The earlier ledgers of this JetCluster, any of which an export may bring back. */
  exports: readonly Ledger[];
  due?: { readonly restoredAt: number | undefined } | undefined;
}

export interface History {
  now: number;
  bucket: readonly Copy[];
  production: Cluster;
  drill?: Cluster;
  /** The nonce of the newest saved state that the user wants. */
  wanted: string | undefined;
  /** The last of those whose upload has succeeded, and whether that upload reported no problem. */
  uploaded: string;
  isBackedUp: boolean;
  /** The volume was lost before the bucket had learned of a restore, and nothing has been uploaded since. */
  hasUnrecordedRestore?: boolean;
}

const stepMillis = 1_000;
const keep = { backup: 2, archive: 1 };
const skews = { right: 0, ahead: 1e9, behind: -1e9 };
type Clock = keyof typeof skews;

const without = (copies: readonly Copy[], removed: readonly Copy[]) => copies.filter((each) => !removed.includes(each));
const find = (copies: readonly Copy[], nonce: string | undefined) => copies.find((each) => each.nonce === nonce);

function changeMarks(history: History, { nonce }: Copy, change: (marks: readonly Mark[]) => Mark[]): void {
  history.bucket = history.bucket.map((each) => (each.nonce === nonce ? { ...each, marks: change(each.marks) } : each));
}

function record(history: History, cluster: Cluster, change: Partial<Ledger>): void {
  cluster.exports = [...cluster.exports, cluster.ledger];
  cluster.ledger = { ...cluster.ledger, chosenAt: undefined, ...change };
  if (cluster === history.production && change.noted) {
    history.wanted = change.noted.nonce;
    history.isBackedUp = false;
  }
}

function replaceMembers(history: History, cluster: Cluster, change: Partial<Ledger> = {}): void {
  history.now += stepMillis;
  record(history, cluster, { ...change, cutoff: history.now, members: `members at ${history.now}` });
}

type Options = Partial<Pick<Policy, "marks" | "pinned">> & { readonly clock?: Clock };

function write(
  history: History,
  cluster: Cluster,
  kind: Copy["kind"],
  { clock = "right", marks = [], pinned }: Options,
): Copy {
  history.now += stepMillis;
  const { uid, ledger } = cluster;
  const [noted, now] = [ledger.noted?.nonce, history.now + skews[clock]];
  cluster.lineage = lineageOf(cluster.volume, { uid, noted }, cluster.lineage);
  const policy = {
    place: "volume",
    kind,
    marks,
    keep: keep[kind],
    noted,
    pinned,
    writers: cluster.lineage,
    now,
  } as const;
  const kept = without(cluster.volume, prune(cluster.volume, policy));
  const number = 1 + Math.max(0, ...kept.filter((each) => each.kind === kind).map((each) => each.number));
  const savedAt = dateOfNewCopy(kept, now, Math.max(ledger.noted?.savedAt ?? 0, ledger.chosenAt ?? 0));
  const copy: Copy = {
    ...{ place: "volume", kind, number, nonce: `${kind} at ${history.now}`, state: "complete", marks, bytes: 1 },
    ...{ writer: uid, clusterId: ledger.members, beganAt: kind === "backup" ? now : savedAt, savedAt },
  };
  cluster.volume = without([...kept, copy], prune([...kept, copy], { ...policy, added: copy.nonce }));
  return copy;
}

function finishUpload(
  history: History,
  cluster: Cluster,
  copy: Copy,
  inherited: readonly string[],
  retention?: Pick<Policy, "noted">,
) {
  const { nonce: added, kind, writer = "" } = copy;
  const { latest, rival, dispute } = reviewUpload(history.bucket, added, { ...cluster, inherited });
  if (dispute) changeMarks(history, dispute.copy, (marks) => [...marks, dispute.mark]);
  const policy = {
    ...retention,
    place: "bucket",
    kind,
    marks: [],
    keep: keep[kind],
    writers: [writer],
    added,
    now: history.now,
  } as const;
  if (retention) history.bucket = without(history.bucket, prune(history.bucket, policy));
  cluster.due = undefined;
  if (cluster !== history.production) return;
  history.uploaded = added;
  history.isBackedUp = latest?.nonce === added && !rival;
  history.hasUnrecordedRestore = false;
}

function catchUp(history: History, cluster: Cluster): void {
  const copy = find(cluster.volume, cluster.ledger.noted?.nonce)!;
  const { restoredAt } = cluster.due ?? {};
  const lineage = lineageOf(cluster.volume, { uid: cluster.uid, noted: copy.nonce }, cluster.lineage);
  const inherited = cluster.volume.filter((each) => belongsTo(lineage, each)).map(({ nonce }) => nonce);
  const plan = planCatchUp(history.bucket, copy, { ...cluster, inherited, restoredAt, now: history.now });
  if (!find(history.bucket, copy.nonce))
    history.bucket = [...history.bucket, { ...copy, place: "bucket", marks: plan.marks }];
  changeMarks(history, copy, (marks) => marks.filter((mark) => !plan.cleared.includes(mark)));
  for (const each of plan.added) changeMarks(history, each.copy, (marks) => [...marks, each.mark]);
  finishUpload(history, cluster, copy, inherited, copy.kind === "archive" && restoredAt === undefined ? {} : undefined);
}

type Upload = "succeeds" | "fails";

function backUp(history: History, cluster: Cluster, upload: Upload, clock: Clock = "right"): void {
  const noted = cluster.ledger.noted?.nonce;
  const copy = write(history, cluster, "backup", { clock });
  record(history, cluster, { noted: copy });
  cluster.due ??= { restoredAt: undefined };
  if (upload === "fails") return;
  history.bucket = [...history.bucket, { ...copy, place: "bucket" }];
  finishUpload(
    history,
    cluster,
    copy,
    cluster.volume.map(({ nonce }) => nonce),
    { noted },
  );
}

function restart(history: History, cluster: Cluster, upload: Upload, clock: Clock = "right"): void {
  replaceMembers(history, cluster, { noted: write(history, cluster, "archive", { clock }) });
  cluster.due ??= { restoredAt: undefined };
  if (upload === "succeeds") catchUp(history, cluster);
}

function download(cluster: Cluster, copy: Copy): void {
  if (!find(cluster.volume, copy.nonce)) cluster.volume = [...cluster.volume, { ...copy, place: "volume", marks: [] }];
}

function restore(
  history: History,
  cluster: Cluster,
  copy: Copy | undefined,
  upload: Upload,
  marks: readonly Mark[] = [],
) {
  if (!copy) return "impossible";
  download(cluster, copy);
  write(history, cluster, "archive", { pinned: [copy.nonce], marks });
  replaceMembers(history, cluster, { noted: copy, chosenAt: history.now + stepMillis });
  cluster.due = { restoredAt: history.now };
  const mark = chosenMark(cluster.uid, history.now);
  // The copies that the restore after a loss passes over are doubtful, so it leaves no mark on the volume.
  cluster.volume = cluster.volume.map((each) =>
    each.nonce === copy.nonce && !marks.includes("doubtful") ? { ...each, marks: [...each.marks, mark] } : each,
  );
  return upload === "succeeds" ? catchUp(history, cluster) : undefined;
}

/** The backup that a user would go back to. */
function otherBackup({ bucket }: History, { volume, ledger }: Cluster): Copy | undefined {
  const isOther = ({ kind, nonce, marks }: Copy) =>
    kind === "backup" && nonce !== ledger.noted?.nonce && !marks.includes("doubtful");
  return volume.findLast(isOther) ?? bucket.findLast(isOther);
}

function newCluster(history: Pick<History, "now">, source: Copy | undefined): Cluster {
  history.now += stepMillis;
  const { now } = history;
  const ledger = { noted: source, cutoff: now, members: `members at ${now}` };
  const cluster = { uid: `cluster at ${now}`, createdAt: now, volume: [], lineage: [], ledger, exports: [] };
  if (source) download(cluster, source);
  return cluster;
}

function recreate(history: History, source: Copy | undefined): void {
  history.production = newCluster(history, source);
  history.wanted = source?.nonce;
  history.isBackedUp = false;
}

function recreateOnOldVolume(history: History, upload: Upload): void {
  restart(history, history.production, upload);
  const { volume, lineage, ledger, due } = history.production;
  history.production = { ...newCluster(history, undefined), volume, lineage, ledger, due };
}

/** An event changes the history in place, unless it cannot happen now. */
const events = {
  backup: (h) => backUp(h, h.production, "succeeds"),
  "backup without upload": (h) => backUp(h, h.production, "fails"),
  "backup with clock ahead": (h) => backUp(h, h.production, "succeeds", "ahead"),
  "backup with clock behind": (h) => backUp(h, h.production, "succeeds", "behind"),
  restart: (h) => restart(h, h.production, "succeeds"),
  "restart without upload": (h) => restart(h, h.production, "fails"),
  "restart with clock ahead": (h) => restart(h, h.production, "succeeds", "ahead"),
  "restart with clock behind": (h) => restart(h, h.production, "succeeds", "behind"),
  "late upload": (h) => (h.production.due ? catchUp(h, h.production) : "impossible"),
  restore: (h) => restore(h, h.production, otherBackup(h, h.production), "succeeds"),
  "restore without upload": (h) => restore(h, h.production, otherBackup(h, h.production), "fails"),
  "partial loss": (h) => {
    for (const _ of [1, 2]) write(h, h.production, "backup", { marks: ["doubtful"] });
    return restore(h, h.production, find([...h.production.volume, ...h.bucket], h.wanted), "succeeds", ["doubtful"]);
  },
  "lost volume": (h) => {
    if (h.production.due?.restoredAt !== undefined) h.hasUnrecordedRestore = true;
    Object.assign(h.production, { volume: [], lineage: [], due: undefined });
    if (h.wanted !== h.uploaded) h.wanted = undefined;
  },
  "new JetCluster from the bucket": (h) => recreate(h, find(h.bucket, h.uploaded)),
  "new JetCluster from an older copy": (h) => recreate(h, h.bucket[0]),
  "new JetCluster without state": (h) => recreate(h, undefined),
  "new JetCluster on the old volume": (h) => recreateOnOldVolume(h, "succeeds"),
  "new JetCluster on the old volume without upload": (h) => recreateOnOldVolume(h, "fails"),
  drill: (h) => (h.drill ? "impossible" : Object.assign(h, { drill: newCluster(h, find(h.bucket, h.uploaded)) })),
  "drill's backup": (h) => (h.drill ? backUp(h, h.drill, "succeeds") : "impossible"),
  "drill's restart": (h) => (h.drill ? restart(h, h.drill, "succeeds") : "impossible"),
  "drill's restore": (h) => (h.drill ? restore(h, h.drill, otherBackup(h, h.drill), "succeeds") : "impossible"),
} satisfies Record<string, (history: History) => unknown>;

export type EventName = keyof typeof events;

/** Visits every history of up to `depth` events after two backups. */
export function forEachHistory(depth: number, visit: (history: History, path: readonly EventName[]) => void): void {
  const clock = { now: 1e10 };
  const first: History = {
    production: newCluster(clock, undefined),
    ...clock,
    bucket: [],
    wanted: undefined,
    uploaded: "",
    isBackedUp: false,
  };
  for (const _ of [1, 2]) events.backup(first);
  const extend = (history: History, path: readonly EventName[]) => {
    visit(history, path);
    if (path.length === depth) return;
    for (const name of Object.keys(events) as EventName[]) {
      const next = {
        ...history,
        production: { ...history.production },
        ...(history.drill && { drill: { ...history.drill } }),
      };
      if (events[name](next) !== "impossible") extend(next, [...path, name]);
    }
  };
  extend(first, []);
}

export type Answer = "right" | "asks" | "wrong";

/** What a new JetCluster gets from the bucket alone. */
export function recoverFromBucket({ bucket, uploaded }: History): Answer {
  const { chosen, rival } = choose(bucket, { kind: "recovery" });
  if (rival || !chosen) return "asks";
  return chosen.nonce === uploaded ? "right" : "wrong";
}

/** What the cluster restores after it has lost all members, with the given ledger. A skipped copy is named to the user. */
export function recoverWithLedger(
  { bucket, production, wanted, now }: History,
  { noted, cutoff, members }: Ledger,
): Answer {
  const { chosen = noted, skipped } = choose([...production.volume, ...bucket], {
    ...{ kind: "search-newer", noted: noted?.nonce, newerThan: noted?.beganAt ?? 0, after: cutoff },
    ...{ writers: [production.uid], clusterId: members, now: now + stepMillis },
  });
  if (chosen?.nonce === wanted) return "right";
  return skipped.some(({ copy }) => copy.nonce === wanted) ? "asks" : "wrong";
}
