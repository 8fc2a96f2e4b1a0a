import * as z from "zod";
import type { Rule } from "../../common/reusable-field-schemas.ts";
import { celHasPath } from "../engine-keys/cel-expressions.ts";

export const zoneAware = z
  .boolean()
  .describe(
    "Whether to spread members evenly across zones (the node label topology.kubernetes.io/zone) and keep " +
      "partition backups in different zones. Every zone holds an equal share of the data, " +
      "however few members it has. The ZoneLossSafe condition shows whether the cluster can survive a zone " +
      "failure. Before Kubernetes 1.35, this requires the Helm value rbac.nodes. " +
      "Changing it restarts all members together.",
  );

export const zoneAwareExcludesPartitionGroup: Rule = {
  rule: `!has(self.zoneAware) || !self.zoneAware || !(${celHasPath("self", ["config", "hazelcast", "partition-group"])})`,
  message: "zoneAware groups members by zone: remove config.hazelcast.partition-group, or zoneAware",
  reason: "FieldValueForbidden",
  fieldPath: ".zoneAware",
};
