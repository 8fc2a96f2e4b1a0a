/**
 * Builds `settings.yaml`, from which the agent changes a running member (src/agent/jetagent/settings). It repeats the data
 * structures of `hazelcast.yaml`, which the agent must not parse again, because that would pick up rotated secrets.
 */

import { entryKeys } from "../../../../api/jetcluster/engine-keys/data-structure-keys.ts";
import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { Tree } from "../../../../hazelcast/config-tree.ts";
import { isInternal } from "../../../../hazelcast/data-structure-config.ts";
import { contentHash, isPlainObject } from "../../../../lib/hash.ts";
import { recordForTemplate, type SettingsRecord } from "../../model/settings/settings-record.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { readYaml, writeYaml } from "../engine-config/read-write-yaml.ts";
import { type EngineFiles, engineFiles } from "../engine-config/render-config-files.ts";

export const settingsFileName = "settings.yaml";

const sections = Object.keys(entryKeys);

/** The entries of data structures, by section and name. */
export type Entries = Readonly<Record<string, Tree>>;

export interface SplitConfig {
  readonly entries: Entries;
  /** The rest of `hazelcast.yaml`, which only a restart changes. */
  readonly fixed: Tree;
}

const splitByFiles = new WeakMap<EngineFiles, SplitConfig>();

/** @throws YAMLError */
export function splitConfig(files: EngineFiles): SplitConfig {
  const cached = splitByFiles.get(files);
  if (cached) return cached;
  const fixed = { ...readYaml(files["hazelcast.yaml"] ?? "")?.["hazelcast"] };
  const entries: Record<string, Tree> = {};
  for (const section of sections) {
    const all = Object.entries(isPlainObject(fixed[section]) ? fixed[section] : {});
    const { live = [], rest = [] } = Object.groupBy(all, (entry) => (isFixed(entry) ? "rest" : "live"));
    if (live.length > 0) entries[section] = Object.fromEntries(live);
    fixed[section] = Object.fromEntries(rest);
  }
  splitByFiles.set(files, { entries, fixed });
  return { entries, fixed };
}

function isFixed(entry: readonly [string, unknown]): boolean {
  return isInternal(entry[0]) || JSON.stringify(entry).includes("${");
}

/** HotRestart mode has no agent, and the agent would not know the entries of an import, or a name with a placeholder. */
export function hasSettingsFile(context: DesiredContext): boolean {
  const config = context.cluster.spec.config?.hazelcast ?? {};
  const names = sections.flatMap((section) => Object.keys(isPlainObject(config[section]) ? config[section] : {}));
  const isComplete = !("import" in config) && !names.some((name) => /\$\{|[\n\r]/.test(name));
  return context.engine.settingsInPlace && !keepsStateOnMemberVolumes(context) && isComplete;
}

/** Returns the record that belongs to the desired template, or undefined if the members have no such file. */
export function desiredSettingsRecord(context: DesiredContext): SettingsRecord | undefined {
  if (!hasSettingsFile(context)) return undefined;
  const hash = contentHash([splitConfig(engineFiles(context)).entries, context.cluster.spec.logLevel]);
  return recordForTemplate(context.settingsRecord, hash);
}

/** Returns all files that the members mount beside each other. */
export function mountedFiles(context: DesiredContext): EngineFiles {
  const files = engineFiles(context);
  const record = desiredSettingsRecord(context);
  if (!record) return files;
  const { entries, fixed } = splitConfig(files);
  const { logLevel } = context.cluster.spec;
  const header = [
    `template: ${record.key}`,
    `hash: ${record.hash}`,
    ...(logLevel ? [`log-level: ${logLevel}`] : []),
    ...sections.flatMap((section) => Object.keys(fixed[section] ?? {}).map((name) => `leaves-out: ${section} ${name}`)),
  ];
  const text = `${header.map((line) => `# ${line}\n`).join("")}${writeYaml({ hazelcast: entries })}`;
  return { ...files, [settingsFileName]: text };
}

/** Returns what stands for the files in the template's hash. */
export function filesToHash(context: DesiredContext): unknown {
  const files = engineFiles(context);
  const record = desiredSettingsRecord(context);
  return record ? { fixed: splitConfig(files).fixed, settings: record.key } : files;
}
