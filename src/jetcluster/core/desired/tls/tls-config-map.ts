import type { V1ConfigMap } from "@kubernetes/client-node";
import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { TlsStage } from "../../../../api/jetcluster/tls-status.ts";
import { identity } from "../../model/tls/certificate-holders.ts";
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

/**
 * The other side is src/tls/jettls/member/Settings.java. Older agents know no gate, so a closed one also takes its callers
 * out of the other keys.
 */
function memberSettings(cluster: JetCluster, record: TlsRecord): string {
  const { shutsClientsOut, onlyClusterId } = record;
  const named = record.clients.map((name) => identity(cluster, `client/${name}`));
  const plainClients = record.stage !== "Required";
  const gate = shutsClientsOut ? "Closed" : onlyClusterId;
  const settings = {
    generation: record.generation,
    mode: agentModes[record.stage],
    plainClients: plainClients && !shutsClientsOut,
    member: identity(cluster, "member"),
    clients: [identity(cluster, "operator"), identity(cluster, "helper"), ...(shutsClientsOut ? [] : named)].join(" "),
    ...(gate !== undefined && { gate, gated: [...named, ...(plainClients ? ["plain"] : [])].join(" ") }),
  };
  return Object.entries(settings)
    .map(([key, value]) => `${key}=${value}\n`)
    .join("");
}
