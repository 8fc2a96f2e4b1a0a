/** Adds the notes about what the input has not set, or should not set. */

import { jetClusterSpec } from "../../api/jetcluster/jet-cluster.ts";
import { discardingMergeProblems } from "../check/check-discarding-merges.ts";
import type { Sources } from "./collect-sources.ts";
import type { Draft } from "./draft-spec-with-notes.ts";
import { asList } from "./yaml-tree.ts";

/** Reports where a JetCluster differs from the old cluster because the input left a setting at its default. */
export function noteChangedDefaults({ deployment }: Sources, draft: Draft): void {
  const ifUnset = (field: string, text: string) => {
    if (draft.get(field) === undefined) draft.note("changed", `spec.${field}`, text);
  };
  // Jet 4 always accepts uploads.
  if (!String(draft.get("version")).startsWith("4.")) {
    ifUnset(
      "resourceUpload",
      "defaults to true, so clients can upload code for Jet jobs. The engine's default is false",
    );
  }
  ifUnset("jvm.heapPercent", "defaults to 60% of the memory limit. Hazelcast's image uses 80%");
  if (deployment) {
    ifUnset("podSecurityContext.runAsUser", "defaults to 1000. Hazelcast's chart and operator use 65534");
  }
}

/** Warns of what the user must still set, in the finished spec or in the operator's chart, before jobs and clients work. */
export function noteRemainingSteps(draft: Draft): void {
  const needsValue = (name: string) => `needs the value ${name} in the operator's chart`;
  if (draft.get("resourceUpload") === false && !String(draft.get("version")).startsWith("4.")) {
    draft.note(
      "warning",
      draft.describe("resourceUpload"),
      "is false, so JetJobs with a JAR cannot run. Set it to true if you need them",
    );
  }
  if (draft.get("externalAccess") !== undefined)
    draft.note("warning", "spec.externalAccess", needsValue("rbac.externalAccess"));
  if (draft.get("externalAccess.nodeAddress") === "ExternalIP") {
    draft.note("warning", "spec.externalAccess.nodeAddress", needsValue("rbac.nodes"));
  }
  if (draft.get("zoneAware") === true) {
    draft.note("warning", "spec.zoneAware", `${needsValue("rbac.nodes")} before Kubernetes 1.35`);
  }
  if (draft.get("resources.limits.memory") === undefined)
    draft.note(
      "warning",
      "spec.resources.limits.memory",
      "set it to what your data needs, because it determines the heap size",
    );
  draft.note("warning", "spec.network.clients", "list your clients here. A NetworkPolicy blocks all others");
}

/** Warns of the settings that the finished spec has kept, although they can lose data. */
export function noteRiskySettings(draft: Draft): void {
  const trusted = "config.hazelcast.management-center.trusted-interfaces";
  if (asList(draft.get(trusted)).length > 0) {
    const effect = "so stops and backups cannot read the run-time configuration, and splits can go unnoticed";
    draft.note(
      "warning",
      `spec.${trusted}`,
      `may keep the operator's pods out, ${effect}. Remove it, or add the pod network`,
    );
  }
  const spec = jetClusterSpec.safeParse(draft.spec).data;
  const problems = spec ? discardingMergeProblems({ spec }) : [];
  if (problems.length > 0) draft.note("warning", "spec.config.hazelcast", problems.join(" "));
}
