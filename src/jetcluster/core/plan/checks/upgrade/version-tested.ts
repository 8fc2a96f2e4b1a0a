import { newestTestedVersion } from "../../../../../api/common/tested-versions.ts";
import { describeUntestedVersion } from "../../../messages/describe-untested-version.ts";
import type { ClusterContext, LedgerContext } from "../../../model/cluster-context.ts";
import { allowsVersion, minorVersion } from "../../../model/spec/compare-minor-versions.ts";
import { hasUnchosenTls } from "../../../model/tls/default-tls.ts";
import type { Blocker } from "../../step/step.ts";
import type { Gate } from "../gates.ts";

/**
 * Refuses to move to an untested minor version. State that is already on that version must stay usable.
 * @param inUse the versions of the members, and of the copy from which they would start
 */
export function checkVersionTested(
  { engine: { version }, cluster }: ClusterContext,
  inUse: readonly (string | undefined)[],
): Blocker | undefined {
  const minor = minorVersion(version);
  if (allowsVersion(cluster, version) || inUse.some((each) => each && minorVersion(each) === minor)) return undefined;
  const mode = cluster.status?.tls?.stage === "RequiredOfMembers" ? "AllowPlainClients" : "Required";
  const [tlsRisk, tlsChoice] = hasUnchosenTls(cluster)
    ? [
        ". The cluster has TLS by default, and its members do not start if that fails on this version",
        `, and spec.tls.mode to ${mode} to keep TLS, or to Disabled`,
      ]
    : ["", ""];
  return {
    check: "UntestedVersion",
    observed: describeUntestedVersion(version) + tlsRisk,
    needed: `Hazelcast ${newestTestedVersion} or earlier`,
    remedies: [
      { action: "set spec.version to such a version, or upgrade the operator" },
      { action: `to use ${version} anyway, set spec.allowUntestedVersion to "${minor}"${tlsChoice}` },
    ],
  };
}

export const versionTested: Gate<LedgerContext> = (context) =>
  checkVersionTested(context, [context.ledger.version, context.ledger.archive?.version]);
