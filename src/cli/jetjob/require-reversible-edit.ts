import type { JetJob } from "../../api/jetjob/jet-job.ts";
import type { JsonPatchOperation } from "../../kube/client/client.ts";
import { Refused } from "../errors.ts";
import { objectTitle } from "../fetch-clusters.ts";
import { findGitOpsTool } from "../origin-of-field.ts";

/**
 * An apply removes no field that another manager has added. After a switch between `jar` and `sql`, the manifest would
 * therefore yield both, which the API server rejects, and Flux would then apply no other object of its Kustomization either.
 * @throws Refused
 */
export function requireReversibleEdit(job: JetJob, patch: readonly JsonPatchOperation[]): void {
  const field = job.spec.jar ? "jar" : "sql";
  if (!patch.some(({ op, path }) => op === "remove" && path === `/spec/${field}`)) return;
  const tool = findGitOpsTool(job, ["spec", field]);
  if (tool === undefined) return;
  throw new Refused(
    `${tool} manages spec.${field} of ${objectTitle(job)}, and could no longer apply its manifest after a switch between a JAR and SQL; ` +
      "make this change in the manifest",
  );
}
