import { isTestedVersion } from "../../../../api/common/tested-versions.ts";
import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import type { Archive } from "../../ledger/archive-record-schema.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { hasUnchosenTls } from "../tls/default-tls.ts";

/**
 * Returns `major.minor` of an engine version. The engine's job records work only with the minor version that wrote
 * them.
 */
export const minorVersion = (version: string): string => version.split(".").slice(0, 2).join(".");

export function isOtherMinorVersion({ engine }: ClusterContext, { version }: Pick<Archive, "version">): boolean {
  return minorVersion(engine.version) !== minorVersion(version);
}

/** Whether a cluster may move to this version. The TLS agent may not start there, so TLS must be the user's choice. */
export function allowsVersion(cluster: JetCluster, version: string): boolean {
  const isAllowed = cluster.spec.allowUntestedVersion === minorVersion(version) && !hasUnchosenTls(cluster);
  return isTestedVersion(version) || isAllowed;
}
