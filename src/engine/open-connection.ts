/**
 * Opens every connection of the engine clients, and decides whether it uses TLS. That is a setting of the process instead
 * of an argument of each request, so that no caller can forget it.
 */

import { readFileSync } from "node:fs";
import { connect, type OnReadOpts, type Socket } from "node:net";
import { join } from "node:path";
import process from "node:process";
import {
  type ConnectionOptions,
  checkServerIdentity,
  connect as connectWithTls,
  createSecureContext,
  type SecureContext,
} from "node:tls";
import { tlsVariables } from "../hazelcast/agent/tls-variables.ts";
import type { MemberAddress } from "./allowed-address-policy.ts";

export interface ClientTls {
  /** The client's certificate, and the CAs that it trusts. */
  readonly secureContext: SecureContext;
  /** The DNS name that the member's certificate must have. */
  readonly servername: string;
}

/** @returns undefined for a connection in plain text */
export type TlsLookup = (address: MemberAddress) => ClientTls | undefined;

let mounted: ClientTls | undefined;

/** A helper pod talks to one cluster. Its threads and bundles each have a copy of this module, but share the environment. */
function fromEnvironment(): ClientTls | undefined {
  const { [tlsVariables.directory]: directory, [tlsVariables.serverName]: servername = "" } = process.env;
  if (directory === undefined) return undefined;
  const read = (file: string) => readFileSync(join(directory, file));
  mounted ??= {
    secureContext: createSecureContext({ cert: read("tls.crt"), key: read("tls.key"), ca: read("ca.crt") }),
    servername,
  };
  return mounted;
}

let lookUpTls: TlsLookup = fromEnvironment;

/** For the operator, which talks to many clusters. */
export function chooseTlsWith(lookup: TlsLookup): void {
  lookUpTls = lookup;
}

/** With this name, a member presents the operator's certificate instead of the user's (src/tls/jettls/CertificateChoice.java). */
function askForIssuedCertificate({ servername }: ClientTls): ConnectionOptions {
  return {
    servername: "jet-operator.invalid",
    checkServerIdentity: (_, certificate) => checkServerIdentity(servername, certificate),
  };
}

/** With TLS, nothing that is written leaves the process before the member's certificate has been verified. */
export function openConnection(address: MemberAddress, onread?: OnReadOpts): Socket {
  const options = { host: address.host, port: address.port, ...(onread && { onread }) };
  const tls = lookUpTls(address);
  return tls
    ? connectWithTls({ ...options, ...tls, ...askForIssuedCertificate(tls), rejectUnauthorized: true }).setNoDelay()
    : connect({ ...options, noDelay: true });
}
