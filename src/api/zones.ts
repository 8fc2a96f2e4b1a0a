import * as z from "zod";
import { isThere } from "./engine-keys/rule-language.ts";
import type { Rule } from "./fields.ts";

export const zoneAware = z
  .boolean()
  .describe(
    "Whether to spread members evenly across zones (the node label topology.kubernetes.io/zone) and keep partition backups in different zones. Every zone holds an equal share of the data, however few members it has. The ZoneLossSafe condition shows whether the cluster can survive a zone failure. Before Kubernetes 1.35, this requires the Helm value rbac.nodes. Changing it restarts all members together.",
  );

export const zonesOrGroups: Rule = {
  rule: `!has(self.zoneAware) || !self.zoneAware || !(${isThere("self", ["config", "hazelcast", "partition-group"])})`,
  message: "zoneAware groups members by zone: remove config.hazelcast.partition-group, or zoneAware",
  reason: "FieldValueForbidden",
  fieldPath: ".zoneAware",
};
