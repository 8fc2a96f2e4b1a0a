import type { V1ConfigMap } from "@kubernetes/client-node";
import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { TlsStage } from "../../../../api/jetcluster/tls-status.ts";
import { holders, identity } from "../../model/tls/certificate-holders.ts";
import { type TlsRecord, tlsRecordKey, trustedAuthorities, writeTlsRecord } from "../../model/tls/tls-record.ts";
import { childMetadata } from "../labels-annotations-and-owner.ts";

/**
 * Builds the ConfigMap that tells running members whom to admit. It has nothing secret. Because the operator controls
 * it, the operator regains access to the members after it has lost its key.
 * @param record Undefined after TLS was turned off. The operator may lack the permission to delete a ConfigMap.
 */
export function tlsConfigMap(cluster: JetCluster, record: TlsRecord | undefined): V1ConfigMap {
  const inUse = record?.userAuthorities?.filter(({ use }) => use === "InUse") ?? [];
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: childMetadata({ cluster }, childNames(cluster.metadata.name).tlsConfig),
    data: {
      "ca.crt": record ? trustedAuthorities(record).join("") : "",
      ...(inUse.length > 0 && { "user-ca.crt": inUse.map(({ certificate }) => certificate).join("") }),
      "tls.properties": record ? memberSettings(cluster, record) : "",
      [tlsRecordKey]: record ? writeTlsRecord(record) : "",
    },
  };
}

const agentModes: Record<TlsStage, string> = {
  Accepted: "Accept",
  Preferred: "Prefer",
  RequiredOfMembers: "Require",
  Required: "Require",
};

/** The other side is src/tls/jettls/member/Settings.java. */
function memberSettings(cluster: JetCluster, record: TlsRecord): string {
  const admitted = holders(cluster, { clients: record.shutsClientsOut ? [] : record.clients });
  const clients = admitted.flatMap(({ kind, uri }) => (kind === "member" ? [] : uri));
  const settings = {
    generation: record.generation,
    mode: agentModes[record.stage],
    plainClients: record.stage !== "Required",
    member: identity(cluster, "member"),
    clients: [identity(cluster, "operator"), ...clients].join(" "),
  };
  return Object.entries(settings)
    .map(([key, value]) => `${key}=${value}\n`)
    .join("");
}
