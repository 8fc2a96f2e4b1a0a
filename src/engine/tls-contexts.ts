/**
 * OpenSSL needs 40 kB for a parsed certificate and its context, which is too much to keep for each of a thousand
 * clusters. A context therefore lasts only a little longer than its connections.
 */

import { createSecureContext, type SecureContext } from "node:tls";

/** In PEM. Contexts and sessions belong to the object, so keep it for as long as its content is current. */
export interface ClientCertificates {
  readonly cert?: string;
  readonly key?: string;
  /** No other CA is trusted. */
  readonly ca: readonly string[];
}

/** The requests of one reconcile follow each other, and should not each parse the certificates. */
const maxUnused = 32;

/**
 * The first message has a key for each group with a star. Some builds of Node would offer P-384 instead of X25519, which
 * costs both ends several times as much. Java 8 needs P-256. Java 25 lacks the hybrid group, whose key would double the
 * cost of that message.
 */
const ecdhCurve = "X25519MLKEM768:*X25519:P-256";

const contexts = new Map<ClientCertificates, { readonly secureContext: SecureContext; users: number }>();
/** The oldest is first. */
const unused = new Set<ClientCertificates>();

/** The caller must call `release` once, when its connection has closed. */
export function acquireContext(certificates: ClientCertificates): { secureContext: SecureContext; release(): void } {
  const { cert, key, ca } = certificates;
  const entry = contexts.get(certificates) ?? {
    secureContext: createSecureContext({ cert, key, ca: [...ca], ecdhCurve }),
    users: 0,
  };
  contexts.set(certificates, entry);
  unused.delete(certificates);
  entry.users++;
  return {
    secureContext: entry.secureContext,
    release() {
      if (--entry.users === 0) unused.add(certificates);
      const [oldest] = unused;
      if (oldest && unused.size > maxUnused) discard(oldest);
    },
  };
}

function discard(certificates: ClientCertificates): void {
  // The garbage collector does not know the size of a context, and would let thousands pile up.
  contexts.get(certificates)?.secureContext.context.close?.();
  contexts.delete(certificates);
  unused.delete(certificates);
}
