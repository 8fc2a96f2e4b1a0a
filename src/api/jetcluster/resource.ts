import { group } from "../common/kind.ts";
import { jetClusterKind } from "./names.ts";

const { version, plural, kind } = jetClusterKind;

/** How the Kubernetes client addresses JetClusters. */
export const jetClusterResource = { group, version, plural, kind, namespaced: true } as const;
