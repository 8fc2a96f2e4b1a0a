/** Says what stops working when the import drops a setting that clients or the data may depend on. */

import { port } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { asTree, isTree, parseBoolean } from "./yaml-tree.ts";

/** @returns undefined if the port stays the same */
export function portWarning(value: unknown): string | undefined {
  const number = String((isTree(value) ? value["port"] : value) ?? port.member);
  if (number === String(port.member)) return undefined;
  return `was dropped, so clients cannot connect to port ${number}. Change their addresses to port ${port.member}`;
}

const disabledRestGroups = ["DATA", "WAN", "CP", "PERSISTENCE", "HOT_RESTART"];

/** @returns undefined if the members serve all endpoint groups that the section enables */
export function restApiWarning(section: unknown): string | undefined {
  const { enabled, "endpoint-groups": groups } = asTree(section);
  const lost = disabledRestGroups.filter((name) => parseBoolean(asTree(asTree(groups)[name])["enabled"]));
  if (lost.length === 0 || parseBoolean(enabled) === false) return undefined;
  const advice = lost.includes("DATA") ? ". Use a Hazelcast client for maps and queues" : "";
  return `was dropped, so REST requests to these endpoint groups will fail: ${lost.join(", ")}${advice}`;
}

export const heapWarning =
  "was dropped, so the heap may be too small for your data. The heap is spec.jvm.heapPercent (60 by default) " +
  "of spec.resources.limits.memory; set that limit to get the size that you need";
