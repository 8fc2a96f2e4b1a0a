import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { sameJson } from "../../../src/lib/same-json.ts";
import { isAlive } from "../model/member.ts";
import { byOperator, type Invariant } from "./invariant.ts";

export const settingsMatchSpec: Invariant = {
  name: "settingsMatchSpec",
  message: "when the status says that the cluster matches its spec, every member has the spec's settings",
  committed(world, commit) {
    if (commit.resource !== jetClusterResource || !byOperator(commit)) return undefined;
    const { metadata, spec, status } = commit.object as unknown as JetCluster;
    const isSettled = status?.conditions?.some(({ type, reason }) => type === "Reconciling" && reason === "Settled");
    if (!isSettled || status?.observedGeneration !== metadata.generation) return undefined;
    const wanted = { map: spec.config?.hazelcast?.["map"], logLevel: spec.logLevel };
    const other = world.engine.members
      .filter(isAlive)
      .find((member) => !sameJson(world.settingsAgents.settingsOf(member) ?? wanted, wanted));
    return other && `${other.pod} has ${JSON.stringify(world.settingsAgents.settingsOf(other))}`;
  },
};
