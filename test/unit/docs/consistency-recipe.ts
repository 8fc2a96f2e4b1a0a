/** The settings of docs/reference/consistency.md, so that tests run what users copy. */

import { parse } from "yaml";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { mergeTrees } from "../../../src/hazelcast/config-tree.ts";
import { codeBlocks } from "./pages.ts";

const block = (language: string) =>
  codeBlocks("docs/reference/consistency.md").find((each) => each.language === language)!.code;

export function recipeSpec(changes: JetClusterSpecInput = {}): JetClusterSpecInput {
  return mergeTrees(parse(block("yaml")).spec, changes);
}

export const recipeClientProperties: Readonly<Record<string, boolean>> = parse(
  block("properties").replaceAll("=", ": "),
);
