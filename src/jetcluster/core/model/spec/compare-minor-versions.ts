import { isTestedVersion } from "../../../../api/common/tested-versions.ts";
import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import type { Archive } from "../../ledger/archive-record-schema.ts";
import type { ClusterContext } from "../cluster-context.ts";

/**
 * Returns `major.minor` of an engine version. The engine's job records work only with the minor version that wrote
 * them.
 */
export const minorVersion = (version: string): string => version.split(".").slice(0, 2).join(".");

export function isOtherMinorVersion({ engine }: ClusterContext, { version }: Pick<Archive, "version">): boolean {
  return minorVersion(engine.version) !== minorVersion(version);
}

/** Whether a cluster may move to this version. */
export function allowsVersion({ allowUntestedVersion }: JetClusterSpec, version: string): boolean {
  return isTestedVersion(version) || allowUntestedVersion === minorVersion(version);
}
