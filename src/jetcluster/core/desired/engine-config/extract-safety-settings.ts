import { dynamicSections } from "../../../../hazelcast/data-structure-config.ts";
import type { ConfigFacts, StructureProtection } from "../../model/spec/config-facts.ts";
import type { ParsedEngineConfig } from "./detect-full-restart-changes.ts";

/** `SplitBrainProtectionConfig` uses this when no `minimum-cluster-size` is given. */
const defaultMinimum = 2;

/** The operator renders this key, so it does not show that the user has declared a default. */
const keyOfEveryCluster = "replicatedmap.default.async-fillup";

type Leaves = readonly { readonly path: readonly string[]; readonly value: unknown }[];

/**
 * Extracts the safety-relevant settings from the members' configuration. Returns undefined if the file cannot be read.
 */
export function configFacts({ "hazelcast.yaml": values }: ParsedEngineConfig): ConfigFacts | undefined {
  if (!values) return undefined;
  const leaves = [...values.values()];
  const protection = strictestProtection(leaves);
  const partitionCount = Number(valueAt(leaves, "properties", "hazelcast.partition.count"));
  return {
    ...(partitionCount > 0 && { partitionCount }),
    declared: declaredStructureNames(leaves.filter(({ path }) => path.join(".") !== keyOfEveryCluster)),
    loadsClientClasses: String(valueAt(leaves, "user-code-deployment", "enabled")) === "true",
    ...(protection && { protection }),
  };
}

function declaredStructureNames(leaves: Leaves): ConfigFacts["declared"] {
  const sections = dynamicSections.map((section) => {
    const names = leaves.flatMap(({ path: [first, name] }) => (first === section && name !== undefined ? [name] : []));
    return [section, [...new Set(names)].sort()] as const;
  });
  return Object.fromEntries(sections.filter(([, names]) => names.length > 0));
}

/**
 * Returns the split-brain protection with the highest minimum size. A protection only has an effect if it is enabled
 * and a data structure refers to it. A custom function ignores the minimum.
 */
function strictestProtection(leaves: Leaves): StructureProtection | undefined {
  const referenced = leaves.filter(({ path }) => path.at(-1) === "split-brain-protection-ref");
  const protections = [...new Set(referenced.map(({ value }) => String(value)))].sort().flatMap((name) => {
    const setting = (key: string) => valueAt(leaves, "split-brain-protection", name, key);
    if (String(setting("enabled")) !== "true" || setting("function-class-name") !== undefined) return [];
    return [{ name, minimum: Number(setting("minimum-cluster-size")) || defaultMinimum }];
  });
  return protections.sort((a, b) => b.minimum - a.minimum)[0];
}

function valueAt(leaves: Leaves, ...keyPath: readonly string[]): unknown {
  return leaves.find(({ path }) => path.length === keyPath.length && path.every((key, at) => key === keyPath[at]))
    ?.value;
}
