/**
 * Compares the data structures of the spec with those in the members' files. These rules need no member, so `plan` shares
 * them. Only the members know which structures a new entry captures, and whether an index fits the data.
 */

import { at, leaves, type Tree } from "../../../../hazelcast/config-tree.ts";
import { matchingConfigName } from "../../../../hazelcast/match-config-name-pattern.ts";
import { canonicalJson } from "../../../../lib/hash.ts";
import { sameJson } from "../../../../lib/same-json.ts";
import type { DesiredSettings } from "../../model/settings/settings-facts.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { type EngineFiles, engineFiles } from "../engine-config/render-config-files.ts";
import { templateHash } from "../pod/pod-template.ts";
import { findAddedUnknownKey } from "./find-unknown-key.ts";
import {
  desiredSettingsRecord,
  type Entries,
  mountedFiles,
  type SplitConfig,
  settingsFileName,
  splitConfig,
} from "./settings-file.ts";

/** @param running the files in the ConfigMap */
export function compareSettings(context: DesiredContext, running: EngineFiles | undefined): DesiredSettings {
  const { settingsRecord: current } = context;
  const desired = splitConfig(engineFiles(context));
  const old = running?.["hazelcast.yaml"] === engineFiles(context)["hazelcast.yaml"] ? desired : readConfig(running);
  const hash = desiredSettingsRecord(context)?.hash;
  const file = mountedFiles(context)[settingsFileName] ?? "";
  const isInConfigMap = running?.[settingsFileName] === file;
  const consequences = old ? listConsequences(old.entries, desired.entries) : [];
  const facts = { hash: hash ?? "", file, isInConfigMap, consequences };
  if (!old) return facts;
  const reason = old === desired ? undefined : findAddedUnknownKey(context, old);
  if (hash === undefined || current?.hash === undefined || current.hash === hash)
    return reason === undefined ? facts : { ...facts, unknownKey: { reason } };
  const changes = listChanges(old.entries, desired.entries);
  if (reason === undefined && !changes.every(isPossibleInPlace)) return facts;
  const edit = {
    templateHash: templateHash({ ...context, settingsRecord: { ...current, hash } }),
    addsOrRemovesEntries: changes.some(({ addsOrRemoves }) => addsOrRemoves),
  };
  return reason === undefined ? { ...facts, edit } : { ...facts, unknownKey: { reason, edit } };
}

function readConfig(files: EngineFiles | undefined): SplitConfig | undefined {
  try {
    return files?.["hazelcast.yaml"] === undefined ? undefined : splitConfig(files);
  } catch {
    return undefined;
  }
}

interface EntryChange {
  readonly section: string;
  readonly name: string;
  readonly addsOrRemoves: boolean;
  /** The paths below the entry whose values differ. */
  readonly paths: readonly (readonly string[])[];
}

const namesIn = (...trees: readonly (object | undefined)[]) => [
  ...new Set(trees.flatMap((tree) => Object.keys(tree ?? {}))),
];

function listChanges(before: Entries, after: Entries): EntryChange[] {
  return namesIn(before, after).flatMap((section) =>
    namesIn(before[section], after[section]).flatMap((name) => {
      const [old, next] = [before[section]?.[name], after[section]?.[name]];
      if (sameJson(old, next)) return [];
      const paths = [...leaves(old), ...leaves(next)]
        .map(({ path }) => path)
        .filter((path) => !sameJson(at(old, path), at(next, path)));
      return [{ section, name, addsOrRemoves: old === undefined || next === undefined, paths }];
    }),
  );
}

const changeableMapKeys = ["time-to-live-seconds", "max-idle-seconds", "eviction", "indexes"];

/** The other keys name classes or other parts of the configuration, and only a start shows whether those work. */
const plainKeys = [
  ...changeableMapKeys,
  ...["backup-count", "async-backup-count", "in-memory-format", "statistics-enabled", "per-entry-stats-enabled"],
  ...["cache-deserialized-values", "read-backup-data", "metadata-policy", "event-journal", "merge-policy"],
  ...["max-size", "empty-queue-ttl", "binary", "value-collection-type", "async-fillup", "capacity"],
  ...["read-batch-size", "topic-overload-policy", "global-ordering-enabled", "multi-threading-enabled"],
];

function isPossibleInPlace({ section, name, addsOrRemoves, paths }: EntryChange): boolean {
  // The partition markers are in a multimap that no member lists as being in use.
  if (section === "multimap" && (name === "default" || /^[*_]/.test(name))) return false;
  const allowed = addsOrRemoves ? plainKeys : section === "map" ? changeableMapKeys : [];
  return paths.every(
    ([key, nested]) => key === undefined || (allowed.includes(key) && nested !== "comparator-class-name"),
  );
}

function listConsequences({ map: before = {} }: Entries, { map: after = {} }: Entries): string[] {
  if (before === after) return [];
  return namesIn(before, after).flatMap((name) => {
    const [old, next] = [applicableEntry(before, name), applicableEntry(after, name)];
    const subject = name === "default" ? "maps without an entry of their own" : `map ${name}`;
    return [
      describeExpiry(old, next, "time-to-live-seconds", "write"),
      describeExpiry(old, next, "max-idle-seconds", "use"),
      describeEviction(old, next),
      describeRemovedIndexes(old, next),
    ].flatMap((text) => (text === undefined ? [] : [`${subject}: ${text}`]));
  });
}

function applicableEntry(maps: Tree, name: string): unknown {
  return maps[matchingConfigName(name, (exact) => Object.hasOwn(maps, exact), Object.keys(maps))];
}

function describeExpiry(old: unknown, next: unknown, key: string, event: string): string | undefined {
  const seconds = (entry: unknown) => Number(at(entry, [key])) || Number.POSITIVE_INFINITY;
  if (seconds(next) === seconds(old)) return undefined;
  return seconds(next) < seconds(old)
    ? `entries that are written from now on expire ${seconds(next)} s after their last ${event}, and a revert does not cancel that`
    : `existing entries still expire ${seconds(old)} s after their last ${event}`;
}

/** `MapConfig` uses this when a policy has no size. */
const unlimited = 2 ** 31 - 1;

function evictionLimit(entry: unknown): { readonly size: number; readonly unit: string } | undefined {
  const value = (key: string) => at(entry, ["eviction", key]);
  if (String(value("eviction-policy") ?? "NONE").toUpperCase() === "NONE" && !value("comparator-class-name"))
    return undefined;
  return { size: Number(value("size")) || unlimited, unit: String(value("max-size-policy") ?? "PER_NODE") };
}

function describeEviction(old: unknown, next: unknown): string | undefined {
  const [from, to] = [evictionLimit(old), evictionLimit(next)];
  // A limit on the free heap gets stricter as it grows.
  const isLooser = from && to && (to.unit.startsWith("FREE_") ? to.size <= from.size : to.size >= from.size);
  if (!to || (from?.unit === to.unit && isLooser)) return undefined;
  return `entries beyond the limit ${to.size} (${to.unit}) are evicted, a few with each write, and all of them when partitions move or are restored`;
}

function describeRemovedIndexes(old: unknown, next: unknown): string | undefined {
  const indexes = (entry: unknown) => [at(entry, ["indexes"]) ?? []].flat().map(canonicalJson);
  return indexes(old).every((index) => indexes(next).includes(index))
    ? undefined
    : "Hazelcast cannot drop an index, so one that the spec no longer lists stays until the map is destroyed";
}
