import * as z from "zod";
import { isThere } from "./engine-keys/rule-language.ts";
import type { Rule } from "./fields.ts";

export const zoneAware = z
  .boolean()
  .describe(
    "True keeps the copies of each entry in different zones (the nodes' label topology.kubernetes.io/zone), as far as members run in different ones, and spreads members evenly over them. Each zone holds the same share of the data, however few members it has. The condition ZoneLossSafe says whether a zone may fail. Before Kubernetes 1.35 it needs rbac.nodes in the operator's Helm values. A change restarts all members together.",
  );

export const zonesOrGroups: Rule = {
  rule: `!has(self.zoneAware) || !self.zoneAware || !(${isThere("self", ["config", "hazelcast", "partition-group"])})`,
  message: "zoneAware groups members by zone: remove config.hazelcast.partition-group, or zoneAware",
  reason: "FieldValueForbidden",
  fieldPath: ".zoneAware",
};
