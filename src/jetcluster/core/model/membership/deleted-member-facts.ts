import type { MemberPod } from "../../ledger/restore-records.ts";
import type { PodFacts } from "../pods/pod-facts.ts";

/** What is known about a member of a lost cluster whose pod no longer exists. */
export interface DeletedMemberFacts {
  readonly podUid: string;
  /** True if a process that may be this member accepts connections at its address. */
  readonly answers: boolean;
  /**
   * - `RunsNewMember`: the node has started a member of the new cluster, so its kubelet works.
   * - `Gone`: the node is deleted, or an administrator has marked it as out of service.
   * - `Unreadable`: the operator cannot read the node.
   */
  readonly node: "RunsNewMember" | "Gone" | "Ready" | "NotReady" | "Unreadable";
}

export function membersWithoutPod(recorded: readonly MemberPod[], pods: readonly PodFacts[]): MemberPod[] {
  return recorded.filter(({ podUid }) => !pods.some(({ uid }) => uid === podUid));
}
