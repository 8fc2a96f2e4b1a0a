import { group, kind, plural, version } from "./names.ts";

/** How the Kubernetes client addresses JetClusters. */
export const jetClusterResource = { group, version, plural, kind, namespaced: true } as const;
