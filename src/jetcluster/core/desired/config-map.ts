import type { V1ConfigMap } from "@kubernetes/client-node";
import { childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { DesiredContext } from "./desired-state-inputs.ts";
import { childMetadata } from "./labels-annotations-and-owner.ts";
import { memberClassData } from "./pod/mount-operator-java-classes.ts";
import { mountedFiles } from "./settings/settings-file.ts";

/**
 * Builds the ConfigMap with the engine's configuration. It contains no secrets, because the kubelet supplies the
 * license key and `config.secrets` directly to the pod.
 */
export function configMap(context: DesiredContext): V1ConfigMap {
  const binaryData = memberClassData(context);
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: childMetadata(context, childNames(context.cluster.metadata.name).config),
    data: { ...mountedFiles(context) },
    ...(binaryData && { binaryData }),
  };
}
