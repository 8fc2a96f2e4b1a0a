import type { Config } from "../../config.ts";
import type { OperatorSettings } from "../core/desired/desired-state-inputs.ts";

/** Returns the flags that the builders of child objects need. */
export function settingsFrom(config: Config): OperatorSettings {
  return {
    operator: { namespace: config.pod.namespace, podLabels: config.pod.labels },
    metricsClients: config.metricsClients,
    images: config.engineImages,
    archiveImage: config.archiveImage,
    archiveImagePullPolicy: config.archiveImagePullPolicy,
  };
}
