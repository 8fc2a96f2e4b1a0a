import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { byOperator, type Invariant } from "./invariant.ts";

export const saveFailureIsCurrent: Invariant = {
  name: "saveFailureIsCurrent",
  message: "no condition reports a failed save once a later attempt stops the members",
  committed(_, commit) {
    if (!byOperator(commit) || commit.resource !== jetClusterResource) return undefined;
    const { status } = commit.object as unknown as JetCluster;
    if (status?.operation?.step !== "Halting") return undefined;
    const stale = status.conditions?.find(({ reason }) => reason === "SaveFailed");
    return stale && `${stale.type} says: ${stale.message}`;
  },
};
