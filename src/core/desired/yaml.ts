import { parse, stringify } from "yaml";
import type { Tree } from "./merge.ts";
import { readPlainYaml, writePlainYaml } from "./plain-yaml.ts";

type Roots = Readonly<Record<string, Tree | undefined>> | null;

/** Quoted throughout, sorted: no string can be read as something else, and equal content gives equal text. */
export const yamlStyle = {
  sortMapEntries: true,
  aliasDuplicateObjects: false,
  lineWidth: 0,
  defaultStringType: "QUOTE_DOUBLE",
  defaultKeyType: "PLAIN",
} as const;

export function writeYaml(tree: Tree): string {
  return writePlainYaml(tree) ?? stringify(tree, yamlStyle);
}

/** A cluster has two files at most. */
let last: readonly { readonly text: string; readonly tree: Roots }[] = [];

/**
 * A file that was just rendered is read twice, to check it and to compare it.
 * @returns what must not be changed @throws YAMLError
 */
export function readYaml(text: string): Roots {
  const known = last.find((each) => each.text === text);
  if (known) return known.tree;
  const tree = readPlainYaml(text) ?? parse(text);
  last = [...last.slice(-1), { text, tree }];
  return tree;
}
