/** The user's CAs from `spec.tls.caBundle`, and the steps by which running members gain and lose them (docs/design/tls.md#user-certificates). */

import { X509Certificate } from "node:crypto";
import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { isEverySecretCurrent } from "./certificate-holders.ts";
import { hasMembers, podsBehind } from "./members-and-tls.ts";
import type { TlsFacts } from "./tls-facts.ts";
import type { TlsRecord, UserAuthority } from "./tls-record.ts";

type CaBundle = { readonly certificates: readonly string[] } | { readonly problem: string };

/**
 * The certificates are encoded again, so that other line breaks do not count as a change of the CAs.
 * @foreign user
 */
export function readCaBundle({ tls }: JetClusterSpec): CaBundle {
  const certificates = new Set<string>();
  const blocks = tls?.caBundle?.split(/(?=-----BEGIN )/).filter((block) => block.startsWith("-----BEGIN ")) ?? [];
  for (const [index, block] of blocks.entries()) {
    const rejected = (cause: string) => ({ problem: `certificate ${index + 1} of spec.tls.caBundle ${cause}` });
    const certificate = parse(block);
    if (!certificate) return rejected("is damaged");
    // Java refuses these, and cert-manager issues them if a Certificate has no commonName.
    if (!certificate.subject || !certificate.issuer) return rejected("has an empty subject or issuer");
    if (!certificate.ca) return rejected("is not that of a CA");
    certificates.add(certificate.toString());
  }
  return { certificates: [...certificates] };
}

function parse(block: string): X509Certificate | undefined {
  try {
    return new X509Certificate(block);
  } catch {
    return undefined;
  }
}

/**
 * Members would split if one presented a certificate that another does not trust. A CA therefore comes into use only after
 * all trust it, and stays trusted until none uses it. An unusable bundle changes nothing.
 */
export function nextUserAuthorities(context: ClusterContext, tls: TlsFacts): UserAuthority[] | undefined {
  const { record } = tls;
  const before = record?.userAuthorities ?? [];
  const bundle = readCaBundle(context.cluster.spec);
  if ("problem" in bundle) return record?.userAuthorities;
  const isEmpty = !hasMembers(context);
  const isConfirmed = record !== undefined && podsBehind(context, tls).length === 0;
  const nextUse = (certificate: string): UserAuthority["use"] | undefined => {
    const use = before.find((each) => each.certificate === certificate)?.use;
    if (!bundle.certificates.includes(certificate))
      return !isEmpty && (use === "InUse" || (use === "Leaving" && !isConfirmed)) ? "Leaving" : undefined;
    if (isEmpty || use === "InUse" || use === "Leaving") return "InUse";
    return use === "Added" && isConfirmed && isEverySecretCurrent(context, record) ? "InUse" : "Added";
  };
  const next = [...new Set([...before.map(({ certificate }) => certificate), ...bundle.certificates])].flatMap(
    (certificate) => {
      const use = nextUse(certificate);
      return use ? [{ certificate, use }] : [];
    },
  );
  return next.length > 0 ? next : undefined;
}

export function areUserAuthoritiesChanging({ userAuthorities = [] }: TlsRecord): boolean {
  return userAuthorities.some(({ use }) => use !== "InUse");
}
