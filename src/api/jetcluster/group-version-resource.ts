import { group } from "../common/api-group-and-kind-names.ts";
import { jetClusterKind } from "./labels-annotations-and-names.ts";

const { version, plural, kind } = jetClusterKind;

/** How the Kubernetes client addresses JetClusters. */
export const jetClusterResource = { group, version, plural, kind, namespaced: true } as const;
