import type { SeenMember } from "../../../src/jetcluster/core/model/membership/member-facts.ts";
import type { TerminationInstruction } from "../../../src/jetcluster/core/plan/lifecycle/decide-on-deleted-pods.ts";
import type { Subcluster } from "./subcluster.ts";

type Phase =
  /** The process runs, but its REST API does not respond yet. */
  | "booting"
  /** The member searches for others. Its REST API already responds, with a view that contains only itself. */
  | "looking"
  | "joined"
  /** The member received SIGTERM and is handing over its partitions. */
  | "leaving"
  | "gone";

/** One engine process. It is created when a container starts and is never reused after it exits. */
export interface Member {
  uuid: string;
  readonly address: string;
  readonly pod: string;
  readonly podUid: string;
  readonly ordinal: number;
  readonly startedAt: number;
  /** The UID of the member's PVC, if it has one. */
  readonly claimUid: string | undefined;
  phase: Phase;
  /** Whether the member demotes itself before it shuts down. Its phase stays `joined` during that. */
  readonly demotes: boolean;
  /** Whether its engine can restart the jobs before the member leaves. */
  readonly restartsJobsEarly: boolean;
  /** When the master stopped the jobs for that. Those that have started since do not use the member. */
  jobsMovedAt?: number;
  /** Set if it has waited for other members with a signal, and shuts down together with them. */
  isInGroup?: boolean;
  /** When the member began to wait for its release. `hasSigterm` is set when that wait ends. */
  signaledAt?: number;
  /** The members that this one has seen with a signal during that wait. */
  signaledPeers?: readonly Member[];
  instruction?: { readonly kind: TerminationInstruction; readonly at: number; readonly handoverAt: number };
  hasSigterm?: boolean;
  /** Set if the member has no time for a demotion. */
  isUrgent?: boolean;
  /** When the kubelet sent SIGKILL. */
  killedAt?: number;
  /** Set after a merge, which the process and its agent outlive. */
  isRejoining?: boolean;
  /** When the side from which this member has merged was split off. */
  splitSince?: number;
  isMergeStuck?: boolean;
  /** A member that this one takes for failed, and would leave out if it became the master. */
  suspect?: Member | undefined;
  /** True from the beginning of a demotion. */
  givesUpData?: boolean;
  liteSince?: number | undefined;
  /** When the member last joined an existing cluster. */
  joinedAt?: number;
  subcluster: Subcluster | undefined;
  /** The member's own view, which lags behind its subcluster. */
  view: readonly SeenMember[];
  /** Whether the member itself reports its partitions as safe. This lags like the view. */
  believedSafe: boolean;
  /**
   * The effect of a failed change to PASSIVE on a master. Until the cluster state changes, the master starts no job or,
   * if it became master during the change, knows of no job (docs/design/stop-and-start.md#aborted-stops).
   */
  barred?: "StartsNone" | "KnowsNone" | undefined;
  /** Notifies the kubelet, once, that the container has exited. */
  onExit: (how: "graceful" | "crashed") => void;
}

export function isAlive(member: Member): boolean {
  return member.phase !== "gone";
}

/** True if the member belongs to its subcluster. */
export function isInCluster(member: Member): boolean {
  return member.phase === "joined" || member.phase === "leaving";
}

export function isLite(member: Member | undefined): boolean {
  return member?.liteSince !== undefined;
}

/** A job that has started after this time does not run on the member. */
export function withoutJobsSince(member: Member): number | undefined {
  return member.liteSince ?? member.jobsMovedAt;
}

export function toViewEntry(member: Member): SeenMember {
  return { uuid: member.uuid, address: `[${member.address}]:5701`, ...(isLite(member) && { lite: true }) };
}
