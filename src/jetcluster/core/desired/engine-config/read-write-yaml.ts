import { parse, stringify } from "yaml";
import type { Tree } from "../../../../hazelcast/config-tree.ts";

type YamlDocument = Readonly<Record<string, Tree | undefined>> | null;

/**
 * Strings are always quoted, so that none is parsed as another type. Keys are sorted, so that equal content produces
 * equal text.
 */
const yamlStyle = {
  sortMapEntries: true,
  aliasDuplicateObjects: false,
  lineWidth: 0,
  defaultStringType: "QUOTE_DOUBLE",
  defaultKeyType: "PLAIN",
} as const;

export function writeYaml(tree: Tree): string {
  return stringify(tree, yamlStyle);
}

/** @throws YAMLError */
export function readYaml(text: string): YamlDocument {
  return parse(text);
}
