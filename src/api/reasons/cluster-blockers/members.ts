import type { BlockingProblem } from "../reason-types.ts";

/** The block reasons about the membership, state and memory of the members. */
export const memberReasons = {
  BelowProtectionMinimum: {
    resolution: "RefusedEdit",
    meaning:
      "The cluster would have fewer members than the `minimum-cluster-size` of a `split-brain-protection` in `spec.config`.",
    advice: "Keep more members, or lower that minimum.",
  },
  ClusterStateChanging: {
    resolution: "Transient",
    meaning: "The cluster state is not `ACTIVE`, usually because a stop or start is in progress.",
    advice:
      "Do not change the state yourself, because that aborts a stop. If a user set it, `ForeignClusterState` follows.",
  },
  ForeignClusterState: {
    resolution: "NeedsUser",
    meaning: "A user changed Hazelcast's cluster state. The operator overrides it only to keep the data in a deletion.",
    advice: "Set it back to `ACTIVE`. See [ForeignClusterState](#foreignclusterstate).",
  },
  InvalidSettings: {
    resolution: "RefusedEdit",
    meaning:
      "The operator or a member has found a mistake in the edited " +
      "[settings of a data structure](changing-a-cluster.md#settings-that-change-in-place). No member has the edit.",
    advice:
      "Correct or revert the edit. Until then, the members start with their earlier settings, and other changes of the pods wait.",
  },
  SettingsPending: {
    resolution: "Transient",
    meaning:
      "The members are checking or applying [settings that change in place](changing-a-cluster.md#settings-that-change-in-place).",
    advice: "Wait. A new index on a large map takes longer, and a new entry waits for a running backup.",
  },
  ForeignMembers: {
    resolution: "Transient",
    meaning: "The member list contains a member that is not a pod of this cluster. Usually it has just left.",
    advice: "Look for a Hazelcast instance elsewhere that joined with the same cluster name.",
  },
  MembersChanged: {
    resolution: "Transient",
    meaning: "A member joined or left during a stop, so the stop starts over.",
    advice: "Find out why pods are restarting.",
  },
  MembersJoining: {
    resolution: "Transient",
    meaning: "Some members have not joined the cluster yet.",
    advice: "Check their logs, DNS and the network between the pods.",
  },
  MembersLeaving: {
    resolution: "Transient",
    meaning: "A member is shutting down, is a lite member, or is not active yet.",
    advice: "Read that member's log. Delete the pod of a member that stays a lite member.",
  },
  MembersUnknown: {
    resolution: "Transient",
    meaning: "A member does not respond to the operator.",
    advice:
      "Check its log, its CPU throttling, and NetworkPolicies between the operator and the members. " +
      "Check [the links between the members](../reference/failure-handling.md#members-that-suspect-each-other) too.",
  },
  MemoryUnchecked: {
    resolution: "Transient",
    meaning: "The operator is measuring the members' heaps before a change, or cannot measure them.",
    advice: "Check why the member in the message does not respond. To skip the check, accept `exceed-memory`.",
  },
  NotEnoughMemory: {
    resolution: "RefusedEdit",
    meaning:
      "The data would not [fit in the heaps](../reference/memory.md#the-memory-check) during or after the change. In " +
      "`MemorySafe`, it would not fit after the loss of a member, which blocks evictions, or a running member had an `OutOfMemoryError`.",
    advice:
      "Use the number of members or the memory limit in the message, remove data, or accept the risk with the command in the message. " +
      "A save that [cannot read a structure](../reference/archives.md#very-large-or-unusual-data) has no acceptance.",
  },
  PartitionsNotSafe: {
    resolution: "Transient",
    meaning:
      "Partition backups are being rebuilt, partitions are migrating or being merged after a split, " +
      "or their [markers](../reference/failure-handling.md#how-a-loss-is-detected) are being counted.",
    advice:
      "Read the members' logs. After a member was wrongly suspected of failure, migrations can pause for five " +
      "minutes (`hazelcast.partition.migration.timeout`). " +
      "A migration that [runs out of heap](../reference/memory.md#large-queues-and-hot-partitions) never ends by itself.",
  },
  PassiveSide: {
    resolution: "NeedsUser",
    meaning:
      "The network split during a stop or start and left a side `PASSIVE`. Hazelcast merges only `ACTIVE` sides.",
    advice:
      "Repair the network, then run the command in the status. If it deletes a pod, wait until that pod is ready " +
      "before the next command. The smaller side's changes are discarded.",
  },
  RestartWaits: {
    resolution: "RefusedEdit",
    meaning:
      "The spec requires a full restart, but the new engine image or some pods cannot run. Nothing has been stopped.",
    advice:
      "Correct the version or the image. If members cannot run, revert the fields that need the full restart, " +
      "fix the pods, then apply those fields again.",
  },
  StateRefused: {
    resolution: "NeedsUser",
    meaning: "A member rejected the operator's request to change the cluster state.",
    advice: "Read the members' logs. To abandon a stop, set `spec.suspend: false`.",
  },
  UntestedVersion: {
    resolution: "RefusedEdit",
    meaning:
      "`spec.version` is newer than the engines that the operator was tested with. No member has been stopped for it.",
    advice:
      "Use a tested version, or upgrade the operator. To run it [without the operator's patches](limits.md#untested-engine-versions), " +
      "set `spec.allowUntestedVersion`, and `spec.tls.mode` if the cluster has TLS by default.",
  },
  ViewsDiffer: {
    resolution: "Transient",
    meaning:
      "The members disagree about who is in the cluster, or [suspect each other](../reference/failure-handling.md#members-that-suspect-each-other).",
    advice:
      "See [During a split](incidents.md#during-a-split). If only the pod that your last change replaced is isolated, revert the spec and delete that pod.",
  },
} satisfies Record<string, BlockingProblem>;
