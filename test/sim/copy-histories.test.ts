import { expect, test } from "vitest";
import type { Copy } from "../../src/copies/catalog.ts";
import { backupsToForget } from "../../src/copies/choose.ts";
import {
  type EventName,
  forEachHistory,
  type History,
  recoverFromBucket,
  recoverWithLedger,
} from "./copy-histories.ts";
import { isFullRun } from "./settings.ts";

type Path = readonly EventName[];

const has = (path: Path, words: RegExp) => path.some((name) => words.test(name));

/** A new volume's copies are dated before such a copy, and displace the one that has the restore's mark. */
const hasDiscardedCopyInFuture = (path: Path) => /clock ahead.*restore.*lost volume/.test(path.join());

/**
 * A drill leaves the same bucket as a recovery if it continues from production's last upload, if production falls silent for
 * long, or if production itself has made no backup since its recovery.
 */
function looksLikeRecovery({ drill, production, uploaded, bucket }: History, path: Path): boolean {
  if (!drill) return false;
  if (bucket.every(({ writer, marks }) => writer !== production.uid || marks.includes("foreign"))) return true;
  const isKnown = ({ nonce, savedAt }: Copy) =>
    savedAt < drill.createdAt || [...drill.exports, drill.ledger].some(({ noted }) => noted?.nonce === nonce);
  const backups = path.filter((name) => name === "drill's backup").length;
  return bucket.some((copy) => copy.nonce === uploaded && isKnown(copy)) || backups >= backupsToForget;
}

const rules: Record<string, (history: History, path: Path) => boolean> = {
  "the wanted copy is never deleted": ({ wanted, production, bucket }) =>
    wanted === undefined || [...production.volume, ...bucket].some(({ nonce }) => nonce === wanted),
  "the last uploaded copy stays in the bucket": ({ uploaded, bucket }) =>
    bucket.some(({ nonce }) => nonce === uploaded),
  "without a drill, a recovery from the bucket is never wrong": (history) =>
    history.drill !== undefined || recoverFromBucket(history) !== "wrong",
  "with right clocks, a drill wins only if it looks like a recovery": (history, path) =>
    recoverFromBucket(history) !== "wrong" || has(path, /clock/) || looksLikeRecovery(history, path),
  "a recovery from one JetCluster's copies never asks": (history, path) =>
    recoverFromBucket(history) === "right" || has(path, /drill|new JetCluster/) || hasDiscardedCopyInFuture(path),
  "neither does one after a backup of its successor": (history, path) =>
    recoverFromBucket(history) === "right" || has(path, /drill|clock/) || path.at(-1) !== "backup",
  "an upload that reports no problem is what a recovery returns": (history, path) =>
    !history.isBackedUp || has(path, /drill's/) || recoverFromBucket(history) === "right",
  "a total loss ends with the wanted copy": (history) =>
    !history.wanted || recoverWithLedger(history, history.production.ledger) === "right",
  "so does one with a rebuilt ledger, which has forgotten the last operation": (history, path) =>
    !history.wanted ||
    has(path, /clock/) ||
    recoverWithLedger(history, { ...history.production.ledger, cutoff: 0 }) === "right",
  "an old export ends with the wanted copy, or names it": (history, path) =>
    !history.wanted ||
    history.hasUnrecordedRestore ||
    hasDiscardedCopyInFuture(path) ||
    history.production.exports.every((ledger) => recoverWithLedger(history, ledger) !== "wrong"),
};

test("every short history keeps the wanted copy, and a recovery returns it or asks", { timeout: 3_600_000 }, () => {
  const shortestViolations: Record<string, Path> = {};
  const answers = new Set<string>();
  forEachHistory(isFullRun ? 5 : 4, (history, path) => {
    answers.add(recoverFromBucket(history));
    for (const [rule, holds] of Object.entries(rules))
      if (!holds(history, path) && path.length < (shortestViolations[rule]?.length ?? Infinity))
        shortestViolations[rule] = path;
  });
  expect(shortestViolations).toEqual({});
  expect([...answers].sort()).toEqual(["asks", "right", "wrong"]);
});
