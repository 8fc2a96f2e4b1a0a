/**
 * Gives each cluster a CA of its own, so that every TLS library refuses another cluster's certificates. The CA's key is
 * derived from the operator's root key, and is stored nowhere.
 */

import { createECDH, createHash, hkdfSync, KeyObject, type webcrypto, X509Certificate } from "node:crypto";
import type { KeyPair } from "../../core/desired/tls/tls-secret.ts";
import { validityMillis } from "../../core/model/tls/certificate-holders.ts";

export interface Authority {
  /** In PEM. */
  readonly certificate: string;
  issue(subject: Subject, now: number): Promise<KeyPair>;
}

interface Subject {
  readonly uri: string;
  /** Only with it can the certificate accept connections. */
  readonly serverName?: string | undefined;
}

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
/** The clocks of other nodes may be behind. */
const backdateMillis = 3_600_000;
/** A CA is valid at any time, so that no pause of the operator can outlast it. RFC 5280 reserves this end for that. */
const always = { notBefore: new Date("2020-01-01T00:00:00Z"), notAfter: new Date("9999-12-31T23:59:59Z") };

/** The library is loaded only if a cluster has TLS. */
async function loadLibrary() {
  await import("reflect-metadata");
  return import("@peculiar/x509");
}

/**
 * @param scope identifies the cluster
 * @param known Certificates in PEM. The one for this key is reused, because each signature gives a different certificate.
 */
export async function openAuthority(rootKey: Uint8Array, scope: string, known: readonly string[]): Promise<Authority> {
  return {
    certificate: await findOrSignCertificate(await deriveKeys(rootKey, scope), known),
    // The keys are derived again, because they are rarely needed and OpenSSL keeps them in many small allocations.
    issue: async (subject, now) => issue(await deriveKeys(rootKey, scope), subject, now),
  };
}

type Signer = Awaited<ReturnType<typeof deriveKeys>>;

async function findOrSignCertificate({ keys, name }: Signer, known: readonly string[]): Promise<string> {
  const found = known.find((each) => certifies(each, keys.privateKey));
  if (found !== undefined) return found;
  const x509 = await loadLibrary();
  const { KeyUsageFlags: usage } = x509;
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    ...{ name, keys, signingAlgorithm: algorithm, ...always },
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(usage.keyCertSign | usage.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return toPem(certificate);
}

async function issue({ keys, name }: Signer, { uri, serverName }: Subject, now: number): Promise<KeyPair> {
  const x509 = await loadLibrary();
  const { KeyUsageFlags: usage, ExtendedKeyUsage: purpose } = x509;
  const { publicKey, privateKey } = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const dnsNames = serverName === undefined ? [] : [{ type: "dns", value: serverName } as const];
  const certificate = await x509.X509CertificateGenerator.create({
    ...{ issuer: name, signingKey: keys.privateKey, signingAlgorithm: algorithm, publicKey },
    subject: [{ CN: [uri.slice(uri.lastIndexOf("/") + 1)] }],
    notBefore: new Date(now - backdateMillis),
    notAfter: new Date(now + validityMillis),
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(usage.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([purpose.clientAuth, ...dnsNames.map(() => purpose.serverAuth)]),
      new x509.SubjectAlternativeNameExtension([{ type: "url", value: uri }, ...dnsNames]),
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return {
    certificate: toPem(certificate),
    key: String(KeyObject.from(privateKey).export({ type: "pkcs8", format: "pem" })),
  };
}

const toPem = (certificate: { toString(format: "pem"): string }) => `${certificate.toString("pem").trim()}\n`;

const curveOrder = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

/** Follows FIPS 186-5, A.2.1. A change of this function or of the name would replace the CA of every cluster. */
async function deriveKeys(rootKey: Uint8Array, scope: string) {
  const bits = Buffer.from(hkdfSync("sha256", rootKey, "", `jet-operator.io/ca/${scope}`, 48));
  const scalar = (BigInt(`0x${bits.toString("hex")}`) % (curveOrder - 1n)) + 1n;
  const d = Buffer.from(scalar.toString(16).padStart(64, "0"), "hex");
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(d);
  const point = curve.getPublicKey();
  const [x, y] = [point.subarray(1, 33).toString("base64url"), point.subarray(33).toString("base64url")];
  const jwk = { kty: "EC", crv: "P-256", x, y };
  const keys = {
    publicKey: await crypto.subtle.importKey("jwk", jwk, algorithm, true, ["verify"]),
    privateKey: await crypto.subtle.importKey("jwk", { ...jwk, d: d.toString("base64url") }, algorithm, true, ["sign"]),
  };
  // Two CAs that are trusted together need different names.
  return { keys, name: `CN=jet-operator CA ${createHash("sha256").update(point).digest("hex").slice(0, 16)}` };
}

function certifies(certificate: string, key: webcrypto.CryptoKey): boolean {
  try {
    return new X509Certificate(certificate).checkPrivateKey(KeyObject.from(key));
  } catch {
    return false;
  }
}
