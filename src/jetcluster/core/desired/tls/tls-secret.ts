import type { V1Secret } from "@kubernetes/client-node";
import { stringify } from "yaml";
import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import { port, tlsSecretType } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { type Holder, identity, serverName } from "../../model/tls/certificate-holders.ts";
import { type TlsRecord, trustedAuthorities } from "../../model/tls/tls-record.ts";
import { desiredClusterName } from "../desired-state-inputs.ts";
import { childMetadata } from "../labels-annotations-and-owner.ts";

/** Both are in PEM. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

/** Where the configurations in a client's Secret expect that Secret. */
const clientDirectory = "/etc/jet-tls";

export function emptyTlsSecret(cluster: JetCluster, name: string): V1Secret {
  return { apiVersion: "v1", kind: "Secret", metadata: childMetadata({ cluster }, name), type: tlsSecretType };
}

export function tlsSecret(cluster: JetCluster, record: TlsRecord, holder: Holder, pair: KeyPair): V1Secret {
  return {
    ...emptyTlsSecret(cluster, holder.secret),
    stringData: {
      "tls.crt": pair.certificate,
      "tls.key": pair.key,
      "ca.crt": trustedAuthorities(record).join(""),
      ...(holder.kind === "client" && clientConfigurations(cluster)),
    },
  };
}

function clientConfigurations(cluster: JetCluster): Record<string, string> {
  const clusterName = desiredClusterName({ cluster });
  const addresses = [`${serverName(cluster)}:${port.member}`];
  const java = {
    "cluster-name": clusterName,
    network: { "cluster-members": addresses },
    properties: { "jetoperator.tls.directory": clientDirectory, "jetoperator.tls.member": identity(cluster, "member") },
  };
  const sslOptionsFactoryProperties = {
    caPath: `${clientDirectory}/ca.crt`,
    certPath: `${clientDirectory}/tls.crt`,
    keyPath: `${clientDirectory}/tls.key`,
    servername: serverName(cluster),
    rejectUnauthorized: true,
  };
  const node = {
    clusterName,
    network: { clusterMembers: addresses, ssl: { enabled: true, sslOptionsFactoryProperties } },
  };
  return {
    "hazelcast-client.yaml": stringify({ "hazelcast-client": java }),
    "hazelcast-client.json": `${JSON.stringify(node, undefined, 2)}\n`,
  };
}
