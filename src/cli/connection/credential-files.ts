import { existsSync, readFileSync } from "node:fs";
import tls from "node:tls";
import { LoginError } from "../errors.ts";
import type { ClusterEntry, Environment, UserEntry } from "./kubeconfig-files.ts";

export interface Credentials {
  readonly token?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** When they must be obtained again, in milliseconds since the epoch. */
  readonly expiresAt: number;
}

/** Files are read again after this long, because another program may renew them. */
const rereadMillis = 1_000;

/** @throws LoginError */
export function readCredentials(user: UserEntry): Credentials {
  const usesFile = user.tokenFile !== undefined && (user.token === undefined || existsSync(user.tokenFile));
  return {
    token: (usesFile ? readField("tokenFile", user.tokenFile, undefined) : user.token)?.trim(),
    cert: readField("client-certificate", user["client-certificate"], user["client-certificate-data"]),
    key: readField("client-key", user["client-key"], user["client-key-data"]),
    expiresAt: Date.now() + rereadMillis,
  };
}

/** @throws LoginError */
export function readCertificateAuthority(cluster: ClusterEntry): string | undefined {
  return readField("certificate-authority", cluster["certificate-authority"], cluster["certificate-authority-data"]);
}

function readField(field: string, file: string | undefined, base64: string | undefined): string | undefined {
  if (base64 !== undefined) return Buffer.from(base64, "base64").toString();
  try {
    return file === undefined ? undefined : readFileSync(file, "utf8");
  } catch (error) {
    throw new LoginError(`${field} "${file}" cannot be read: ${(error as NodeJS.ErrnoException).code}`);
  }
}

const systemBundles = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];

/** Returns Node's CAs and those of the operating system, which kubectl trusts if the kubeconfig names none. */
export function readSystemAuthorities({ SSL_CERT_FILE: bundle, NODE_EXTRA_CA_CERTS: extra }: Environment): string[] {
  const files = [bundle || systemBundles.find((file) => existsSync(file)), extra];
  const read = files.flatMap((file) => (file && existsSync(file) ? readFileSync(file, "utf8") : []));
  return [...tls.rootCertificates, ...tls.getCACertificates("system"), ...read];
}
