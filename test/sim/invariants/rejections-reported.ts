import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import type { Commit } from "../model/api-server.ts";
import { byOperator, type Invariant } from "./invariant.ts";

/** A rejected write loses nothing. The operator retries it, and the status shows what was rejected and why. */
export const rejectionsAreReported: Invariant = {
  name: "rejectionsAreReported",
  message: "a rejection by the API server is reported in the next status that the same operator writes while it lasts",
  committed(world, commit) {
    // A delayed status write was computed before the rejection.
    if (world.lateness > 0) return undefined;
    if (!byOperator(commit) || commit.resource !== jetClusterResource) return undefined;
    const before = JSON.stringify(commit.before?.status);
    // The previous status write was rejected too. By the time the operator retries it, the rejection of the child may
    // be over.
    if (world.silenced.delete(commit.author)) world.refusedOf.delete(commit.author);
    const refused = world.refusedOf.get(commit.author);
    if (!refused || JSON.stringify(commit.object.status) === before) return undefined;
    world.refusedOf.delete(commit.author);
    // A repeated rejection does not change the status, which already reports it.
    const isReported = reportsRejection(commit.object) || reportsRejection(commit.before);
    return isReported ? undefined : `the refusal of ${refused} is not in status`;
  },
};

function reportsRejection(object: Commit["before"]): boolean {
  const { status } = (object ?? {}) as Partial<JetCluster>;
  return (
    status?.blockedBy?.some(({ check, observed }) => check === "ChildRefused" && observed.includes("quota")) ?? false
  );
}
