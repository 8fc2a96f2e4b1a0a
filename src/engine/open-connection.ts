/**
 * Opens every connection of the engine clients, and decides whether it uses TLS. That is a setting of the process instead
 * of an argument of each request, so that no caller can forget it.
 */

import { readFileSync } from "node:fs";
import { connect, type OnReadOpts, type Socket } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { type ConnectionOptions, checkServerIdentity, connect as connectWithTls, type TLSSocket } from "node:tls";
import { tlsVariables } from "../hazelcast/agent/tls-variables.ts";
import type { MemberAddress } from "./allowed-address-policy.ts";
import { acquireContext, type ClientCertificates } from "./tls-contexts.ts";

export interface ClientTls extends ClientCertificates {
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
  const read = (file: string) => readFileSync(join(directory, file), "utf8");
  mounted ??= { cert: read("tls.crt"), key: read("tls.key"), ca: [read("ca.crt")], servername };
  return mounted;
}

let lookUpTls: TlsLookup = fromEnvironment;

/** For the operator, which talks to many clusters. */
export function chooseTlsWith(lookup: TlsLookup): void {
  lookUpTls = lookup;
}

export const usesTls = (address: MemberAddress): boolean => lookUpTls(address) !== undefined;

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
  return tls ? openWithTls(options, tls) : connect({ ...options, noDelay: true });
}

/**
 * A resumed session needs less than half the CPU time. It skips the check of the member's certificate, so it is offered
 * only with the credentials that made that check. Only a full handshake replaces it, so it ends with its first ticket.
 * It is kept as text, because Node's buffer is a part of a block of 64 kB, which would stay in memory with it.
 */
const sessions = new WeakMap<ClientTls, Map<string, string>>();
/** Replaced pods leave their addresses behind. */
const maxSessionsPerCluster = 32;

function openWithTls(options: MemberAddress, tls: ClientTls): TLSSocket {
  const byHost = sessions.getOrInsertComputed(tls, () => new Map());
  const { secureContext, release } = acquireContext(tls);
  const session = byHost.get(options.host);
  const socket = connectWithTls({
    ...options,
    secureContext,
    session: session === undefined ? undefined : Buffer.from(session, "latin1"),
    ...askForIssuedCertificate(tls),
    rejectUnauthorized: true,
  });
  const remember = (verified: Buffer) => {
    byHost.delete(options.host);
    const [oldest = ""] = byHost.set(options.host, verified.toString("latin1")).keys();
    if (byHost.size > maxSessionsPerCluster) byHost.delete(oldest);
  };
  socket.once("secureConnect", () => socket.isSessionReused() || socket.once("session", remember));
  return socket.once("close", release).setNoDelay();
}
