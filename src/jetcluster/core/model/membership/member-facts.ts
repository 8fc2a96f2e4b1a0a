/** What an observation contains about the members, as they report it themselves. */

import type { SplitReport } from "../../../../hazelcast/agent/split-report.ts";

export type ClusterState = "ACTIVE" | "NO_MIGRATION" | "FROZEN" | "PASSIVE" | "IN_TRANSITION";

export interface SeenMember {
  readonly uuid: string;
  readonly address: string;
  /** A lite member holds no data and counts toward no quorum. A member demotes itself to one before it leaves. */
  readonly lite?: true;
}

/**
 * One member's response, or the reason why it did not respond. A member that does not respond is never assumed to be
 * dead.
 */
export type MemberFacts = { readonly pod: string; readonly podUid: string } & (
  | { readonly known: false; readonly reason: string }
  | {
      readonly known: true;
      readonly uuid: string;
      /** The member's own view, in join order. The first entry is the master. */
      readonly view: readonly SeenMember[];
      /** Whether the member reports that it has joined. Undefined before 5.2, where the engine does not report it. */
      readonly reportsJoined: boolean | undefined;
      readonly nodeState: string;
      readonly clusterState: ClusterState;
      readonly safe: boolean;
      readonly migrations: number;
      /** Absent if the member's agent reports nothing. */
      readonly splitReport?: SplitReport;
    }
);

export type KnownMember = Extract<MemberFacts, { known: true }>;
