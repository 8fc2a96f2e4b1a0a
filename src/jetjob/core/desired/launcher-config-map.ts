/** Delivers the launcher's classes (src/launcher) to preparation pods, which run the engine's image. */

import type { V1ConfigMap, V1Volume } from "@kubernetes/client-node";
import { jobChildNames } from "../../../api/jetjob/labels-annotations-and-names.ts";
import { configMapKey } from "../../../lib/pod-template-fragment.ts";
import type { HelperContext } from "./helper-inputs.ts";
import { jobChildMetadata } from "./helper-pod.ts";
import classFiles from "./launcher-classes.json" with { type: "json" };

export function launcherConfigMap({ job }: HelperContext): V1ConfigMap {
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: jobChildMetadata(job, jobChildNames(job.metadata.name).launcher),
    binaryData: Object.fromEntries(Object.entries(classFiles).map(([path, bytes]) => [configMapKey(path), bytes])),
  };
}

/** Returns a volume source that is a class path directory. */
export function launcherVolumeSource({ job }: HelperContext): Omit<V1Volume, "name"> {
  const items = Object.keys(classFiles).map((path) => ({ key: configMapKey(path), path }));
  return { configMap: { name: jobChildNames(job.metadata.name).launcher, items } };
}
