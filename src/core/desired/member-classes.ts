import type { JetClusterSpec } from "../../api/jet-cluster.ts";
import { annotation, childNames, ownPrefix } from "../../api/names.ts";
import type { DesiredContext } from "./context.ts";
import { hashOf } from "./hash.ts";
import compiled from "./member-classes.json" with { type: "json" };
import { placementWanted } from "./placement.ts";
import { type PodPart, partsDirectory } from "./pod-part.ts";

/** The Java classes that the operator injects into members (src/member), Base64-encoded and keyed by path. */
const files: Readonly<Record<string, string>> = {
  ...compiled,
  "META-INF/services/com.hazelcast.spi.discovery.DiscoveryStrategyFactory": btoa("jetoperator.PodDiscovery$Factory\n"),
};

const keyOf = (path: string) => path.replaceAll(/[/$]/g, "_");

const areNeeded = (spec: JetClusterSpec) => placementWanted(spec).length > 0 || Boolean(spec.config?.secrets?.length);

/** Returns the `binaryData` of the ConfigMap, or undefined if the members do not need the classes. */
export function memberClassData(spec: JetClusterSpec): Record<string, string> | undefined {
  if (!areNeeded(spec)) return undefined;
  return Object.fromEntries(Object.entries(files).map(([path, bytes]) => [keyOf(path), bytes]));
}

export function memberClassesPart({ cluster }: DesiredContext): PodPart | undefined {
  if (!areNeeded(cluster.spec)) return undefined;
  const [name, mountPath] = [`${ownPrefix}lib`, `${partsDirectory}/lib`];
  const items = Object.keys(files).map((path) => ({ key: keyOf(path), path }));
  return {
    annotations: { [annotation.classesHash]: hashOf(files) },
    // The volume is optional, because the ConfigMap for the next template may drop the classes while this pod is still
    // running.
    volumes: [{ name, configMap: { name: childNames(cluster.metadata.name).config, items, optional: true } }],
    mounts: [{ name, mountPath, readOnly: true }],
    classPath: [mountPath],
  };
}
