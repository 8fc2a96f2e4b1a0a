/** Gives the fake members of a cluster the certificate and the settings that the operator has written for them. */

import type { Socket } from "node:net";
import { createServer, type Server } from "node:tls";
import type { V1ConfigMap, V1Secret } from "@kubernetes/client-node";
import { childNames } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { KubeClient } from "../../../src/kube/client/client.ts";
import { resources } from "../../../src/kube/resource-types.ts";

export interface TlsFiles {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
  readonly generation: number;
}

export async function readTlsFiles(client: KubeClient, namespace: string, cluster: string): Promise<TlsFiles> {
  const { memberSecret, tlsConfig } = childNames(cluster);
  const [secret, { data = {} }] = await Promise.all([
    client.get<V1Secret>({ resource: resources.secrets, namespace, name: memberSecret }),
    client.get<V1ConfigMap>({ resource: resources.configMaps, namespace, name: tlsConfig }),
  ]);
  const decode = (file: string) => Buffer.from(secret.data?.[file] ?? "", "base64").toString();
  const generation = Number(/^generation=(\d+)$/m.exec(data["tls.properties"] ?? "")?.[1]);
  return { cert: decode("tls.crt"), key: decode("tls.key"), ca: data["ca.crt"] ?? "", generation };
}

/** Like the JDK, it has no post-quantum key exchange. It does not listen, and gets its sockets as `connection` events. */
export function createTlsServer({ cert, key, ca }: TlsFiles, serve: (socket: Socket) => void): Server {
  const ecdhCurve = "X25519:P-256:P-384";
  return createServer({ cert, key, ca, requestCert: true, ecdhCurve, sessionTimeout: 86_400 }, serve);
}
