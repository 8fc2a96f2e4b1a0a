import { port } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { KubeApi } from "../../../cluster/kube-watch.ts";

/** One member's view of the cluster. */
export interface MemberView {
  readonly uuid: string;
  /** The UUIDs of all members in the view, sorted. */
  readonly uuids: readonly string[];
  /** The addresses of these members without the port, sorted. */
  readonly hosts: readonly string[];
}

interface RestMember {
  readonly address: string;
  readonly localMember: boolean;
  readonly uuid: string;
}

/**
 * Queries the member through the API server's proxy, which runs on the node and is therefore not blocked by any
 * NetworkPolicy. It does not use the operator's client, so that the two results can be compared.
 * @throws if the member does not respond.
 */
export async function readMemberView(api: KubeApi, namespace: string, pod: string): Promise<MemberView> {
  const path = `/api/v1/namespaces/${namespace}/pods/${pod}:${port.member}/proxy/hazelcast/rest/cluster`;
  const { members } = (await api.request("GET", path)) as { members: readonly RestMember[] };
  const own = members.find(({ localMember }) => localMember);
  if (!own) throw new Error(`${pod}: its view does not hold itself: ${JSON.stringify(members)}`);
  return {
    uuid: own.uuid,
    uuids: members.map(({ uuid }) => uuid).sort(),
    hosts: members.map(({ address }) => address.replace(/^\[(.*)\]:\d+$/, "$1")).sort(),
  };
}
