import { parse, stringify } from "yaml";
import type { Tree } from "./merge.ts";

type Roots = Readonly<Record<string, Tree | undefined>> | null;

/** Quoted throughout, sorted: no string can be read as something else, and equal content gives equal text. */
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
export function readYaml(text: string): Roots {
  return parse(text);
}
