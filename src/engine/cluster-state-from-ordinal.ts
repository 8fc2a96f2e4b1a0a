import { MalformedError } from "./protocol/errors.ts";
import type { ClusterState } from "./rest/client.ts";

/** Cluster states in the order of the engine's ordinals. */
const clusterStates: readonly ClusterState[] = ["ACTIVE", "NO_MIGRATION", "FROZEN", "PASSIVE", "IN_TRANSITION"];

/** @throws MalformedError if the ordinal is unknown */
export function clusterStateFromOrdinal(ordinal: number): ClusterState {
  const name = clusterStates[ordinal];
  if (!name) throw new MalformedError(`unknown cluster state ${ordinal}`);
  return name;
}
