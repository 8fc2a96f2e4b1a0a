/** Looks for members of a lost cluster that have outlived their pods. It sends requests only before an automatic restore. */

import type { V1Node } from "@kubernetes/client-node";
import { port } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { EngineRest } from "../../../engine/rest/client.ts";
import type { KubeClient } from "../../../kube/client/client.ts";
import { ForbiddenError, NotFoundError } from "../../../kube/errors.ts";
import { resources } from "../../../kube/resource-types.ts";
import type { MemberPod } from "../../core/ledger/restore-records.ts";
import { expectsAutomaticRestore } from "../../core/model/archive/automatic-restore.ts";
import { type DeletedMemberFacts, membersWithoutPod } from "../../core/model/membership/deleted-member-facts.ts";
import type { Observation } from "../../core/model/observation.ts";
import { observedLedger } from "../../core/model/observed-ledger.ts";

export interface DeletedMemberClients {
  readonly client: Pick<KubeClient, "get">;
  readonly rest: Pick<EngineRest, "view">;
}

const outOfServiceTaint = "node.kubernetes.io/out-of-service";

export function checkDeletedMembers(
  clients: DeletedMemberClients,
  observation: Pick<Observation, "cluster" | "statefulSet" | "pods">,
  signal: AbortSignal,
): Promise<DeletedMemberFacts[]> | undefined {
  const { cluster, pods } = observation;
  const ledger = observedLedger(observation);
  if (!ledger?.memberPods || !expectsAutomaticRestore(cluster, ledger)) return undefined;
  const { memberPods } = ledger;
  // A kubelet restarts containers without the API server, so only a new pod shows that it has learned of the deletion.
  const newPods = pods.filter(({ uid, ready }) => ready && !memberPods.some(({ podUid }) => podUid === uid));
  const check = async (member: MemberPod): Promise<DeletedMemberFacts> => {
    const runsNewMember = member.node !== undefined && newPods.some(({ place }) => place?.nodeName === member.node);
    return {
      podUid: member.podUid,
      answers: await answers(clients, member, signal),
      node: runsNewMember ? "RunsNewMember" : await readNodeState(clients, member, signal),
    };
  };
  return Promise.all(membersWithoutPod(memberPods, pods).map(check));
}

/** The address may belong to another member by now, so a response counts only if it has the old member's UUID. */
async function answers({ rest }: DeletedMemberClients, member: MemberPod, signal: AbortSignal): Promise<boolean> {
  const view = await rest.view({ host: member.address, port: port.member }, signal);
  return view.known ? view.value.members.some(({ uuid }) => uuid === member.uuid) : !view.notConnected;
}

async function readNodeState(
  { client }: DeletedMemberClients,
  { node: name }: MemberPod,
  signal: AbortSignal,
): Promise<DeletedMemberFacts["node"]> {
  if (name === undefined) return "Unreadable";
  try {
    const node = await client.get<V1Node>({ resource: resources.nodes, name }, { signal });
    if (node.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True")) return "Ready";
    return node.spec?.taints?.some(({ key }) => key === outOfServiceTaint) ? "Gone" : "NotReady";
  } catch (error) {
    if (error instanceof NotFoundError) return "Gone";
    if (error instanceof ForbiddenError) return "Unreadable";
    throw error;
  }
}
