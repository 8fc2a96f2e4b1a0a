/** Delivers the operator's own Java classes to member pods through the ConfigMap, and puts them on the class path. */

import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { annotation, childNames, operatorNamePrefix } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { contentHash } from "../../../../lib/hash.ts";
import { configMapKey, type PodPart, partsDirectory } from "../../../../lib/pod-template-fragment.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import compiled from "./member-classes.json" with { type: "json" };
import { requiredPlacements } from "./wait-for-zone-and-address.ts";

/** The Java classes that the operator injects into members (src/member), Base64-encoded and keyed by path. */
const classFiles: Readonly<Record<string, string>> = {
  ...compiled,
  "META-INF/services/com.hazelcast.spi.discovery.DiscoveryStrategyFactory": btoa("jetoperator.PodDiscovery$Factory\n"),
};

const needsMemberClasses = (spec: JetClusterSpec) =>
  requiredPlacements(spec).length > 0 || Boolean(spec.config?.secrets?.length);

/** Returns the `binaryData` of the ConfigMap, or undefined if the members do not need the classes. */
export function memberClassData(spec: JetClusterSpec): Record<string, string> | undefined {
  if (!needsMemberClasses(spec)) return undefined;
  return Object.fromEntries(Object.entries(classFiles).map(([path, bytes]) => [configMapKey(path), bytes]));
}

export function memberClassesPart({ cluster }: DesiredContext): PodPart | undefined {
  if (!needsMemberClasses(cluster.spec)) return undefined;
  const [name, mountPath] = [`${operatorNamePrefix}lib`, `${partsDirectory}/lib`];
  const items = Object.keys(classFiles).map((path) => ({ key: configMapKey(path), path }));
  return {
    annotations: { [annotation.classesHash]: contentHash(classFiles) },
    // The volume is optional, because the ConfigMap for the next template may drop the classes while this pod is still
    // running.
    volumes: [{ name, configMap: { name: childNames(cluster.metadata.name).config, items, optional: true } }],
    mounts: [{ name, mountPath, readOnly: true }],
    classPath: [mountPath],
  };
}
