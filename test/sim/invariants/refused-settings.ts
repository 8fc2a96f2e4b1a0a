import { jetClusterResource } from "../../../src/api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { at } from "../../../src/hazelcast/config-tree.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import type { World } from "../world.ts";
import type { Invariant } from "./invariant.ts";

/** The settings that the status has refused, for as long as the spec has them. */
const refused = new WeakMap<World, string>();

export const refusedSettingsAreNotWritten: Invariant = {
  name: "refusedSettingsAreNotWritten",
  message: "settings that the status has refused do not reach the members' files",
  committed(world, { resource, object }) {
    if (resource === jetClusterResource) {
      const { metadata, spec, status } = object as unknown as JetCluster;
      const settings = JSON.stringify([spec.config?.hazelcast?.["map"], spec.logLevel]);
      const isRefused = status?.blockedBy?.some(({ check }) => check === "InvalidSettings");
      if (isRefused && status?.observedGeneration === metadata.generation) refused.set(world, settings);
      else if (refused.get(world) !== settings) refused.delete(world);
    }
    if (resource !== resources.configMaps || !refused.has(world)) return undefined;
    const file = at(object, ["data", "settings.yaml"]);
    return typeof file === "string" && world.settingsAgents.hasMistake(file)
      ? `the ConfigMap has ${refused.get(world)}`
      : undefined;
  },
};
