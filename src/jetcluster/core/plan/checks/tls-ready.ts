/** Gates for the steps that create members or change their template. A forecast has no facts about TLS, and passes. */

import { wantsTls } from "../../../../api/jetcluster/spec/tls.ts";
import { certificatesUnavailable, disableTls } from "../../messages/describe-tls.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";
import { helperSecret, memberSecret } from "../../model/tls/certificate-holders.ts";
import { fieldAgainstTls, isTlsByDefault } from "../../model/tls/default-tls.ts";
import { hasPlainMembers, podsBehind } from "../../model/tls/members-and-tls.ts";
import { whyClientsAreRefused } from "../../model/tls/plain-clients-by-default.ts";
import { type Step, waitOrBlocked } from "../step/step.ts";
import type { Gate } from "./gates.ts";

/** A member would not start without its files, or would not find the members that have no TLS yet. */
export const certificatesIssued: Gate = (context) => {
  const { cluster, tls, now } = context;
  if (!tls || !wantsTls(cluster.spec)) return undefined;
  const isValid = (secret: string) => (tls.record?.secrets[secret]?.expiresAt ?? now) > now;
  const fitsMembers = tls.record?.stage === "Accepted" || !hasPlainMembers(context) || context.statefulSet?.hasTls;
  const isReady = tls.hasAuthority && [memberSecret(cluster), helperSecret(cluster)].every(isValid) && fitsMembers;
  return isReady ? undefined : certificatesUnavailable(tls.problem);
};

/** The API server accepts such an edit, because it cannot see the default. Turning TLS off is left to the user. */
export const defaultTlsFitsSpec: Gate = ({ cluster }) => {
  const field = isTlsByDefault(cluster.spec) ? fieldAgainstTls(cluster.spec) : undefined;
  if (field === undefined) return undefined;
  return {
    check: "TlsUnsupported",
    observed: `the cluster has TLS by default, which does not work with the value of ${field}`,
    needed: "a spec that works with TLS, or your consent to turn TLS off",
    remedies: [{ action: `revert ${field}` }, disableTls(cluster)],
  };
};

/** A client that has waited for Ready must not be refused because the default is still undecided. */
export const listedClientsAdmitted: Gate = ({ cluster: { spec }, tls }) => {
  if (whyClientsAreRefused(spec, tls) !== "Testing") return undefined;
  return {
    check: "PolicyUnchecked",
    observed: "the operator is testing whether the network enforces the cluster's NetworkPolicy",
    needed: "the result, before the clients in spec.network.clients may connect without TLS",
    remedies: [{ action: "wait: the test takes a few seconds, or half a minute if a closed port answers" }],
  };
};

/** A member without TLS can join only members that dial it in plain text. */
const plainMembersAdmitted: Gate = (context) => {
  const { cluster, tls } = context;
  if (!tls || wantsTls(cluster.spec)) return undefined;
  const behind = podsBehind(context, tls).map(({ name }) => name);
  if (behind.length === 0 && (tls.record?.stage ?? "Accepted") === "Accepted") return undefined;
  if (tls.problem !== undefined) return certificatesUnavailable(tls.problem);
  return {
    check: "TlsChanging",
    observed: `TLS is being turned off${behind.length > 0 ? `, and the latest step is not confirmed by ${behind.join(", ")}` : ""}`,
    needed: "members that connect to each other in plain text, before the first one is replaced",
    remedies: [{ action: "wait: each of up to three steps normally takes ten seconds" }],
  };
};

/** Holds back a step that would create a member which cannot join, whichever rule has planned it. */
export function whenTlsIsReady(context: ClusterContext, step: Step): Step {
  if (step.kind !== "effect") return step;
  const { effect } = step;
  const writesTemplate = effect.kind === "CreateStatefulSet" || effect.kind === "WriteTemplate";
  const addsTlsMembers = effect.kind === "Scale" && effect.to > effect.from && context.statefulSet?.hasTls;
  if (!writesTemplate && !addsTlsMembers) return step;
  const blocker =
    certificatesIssued(context) ??
    (writesTemplate ? (defaultTlsFitsSpec(context) ?? plainMembersAdmitted(context)) : undefined);
  return blocker ? waitOrBlocked(blocker) : step;
}
