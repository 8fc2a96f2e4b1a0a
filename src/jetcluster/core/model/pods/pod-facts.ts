/** What an observation contains about the members' pods, as Kubernetes reports them. */

import type { IpFamily } from "../../../../api/jetcluster/spec/network-service-and-metrics.ts";
import type { Millis } from "../../../../lib/millis.ts";

export interface PodFacts {
  readonly name: string;
  readonly ordinal: number;
  readonly uid: string;
  readonly address: string | undefined;
  /** The IP families of all the pod's addresses. Undefined while it has none. */
  readonly ipFamilies?: readonly IpFamily[] | undefined;
  readonly ready: boolean;
  readonly terminating: boolean;
  /** False if the pod is orphaned, so that it outlasts its StatefulSet. */
  readonly hasOwner?: boolean;
  /**
   * Set in a cluster context if the pod was deleted, but its member keeps running for a save. The pod then counts as ready
   * and not as terminating, so that the ordinary stop applies.
   */
  readonly isHeld?: true;
  /** The length of a terminating pod's grace period. */
  readonly graceMillis?: Millis;
  /** The end of a terminating pod's grace period. */
  readonly deletionDeadline: Millis | undefined;
  /** The address of the pod's node. Undefined until the pod is scheduled. */
  readonly node: string | undefined;
  /** True if the node has stopped reporting, so it is unknown whether the pod still runs. */
  readonly nodeLost: boolean;
  /** True if the member does not run, because the kubelet is backing off before a restart or cannot pull the image. */
  readonly down: boolean;
  /** Set between two attempts of a member that has ended more than once. */
  readonly awaitsRestart?: true;
  readonly createdAt: Millis;
  /** When the member's process started. Undefined while it is not running. */
  readonly startedAt: Millis | undefined;
  readonly templateHash: string | undefined;
  readonly hasTls?: true;
  /** Why the pod does not run, as reported by the scheduler or the kubelet. */
  readonly waitingReason: string | undefined;
  /**
   * True if the member's container has a memory limit that comes from a LimitRange or another admission plugin instead
   * of the spec.
   */
  readonly limitedElsewhere: boolean;
  /** The last termination of the member's container. Undefined if it has never terminated. */
  readonly ended: ContainerTermination | undefined;
  /** An init container or sidecar that prevents the pod from becoming ready. */
  readonly otherContainer?: OtherContainer | undefined;
  /** Set while a container that is not the operator's runs beside the member. */
  readonly hasSidecar?: true;
  /** True if the member's container is ready, but a sidecar or a readiness gate is not. */
  readonly readyButForSidecar?: boolean;
  /** The names in `config.secrets` whose values have changed since the member started. */
  readonly changedSecrets?: readonly string[] | undefined;
  readonly place?: PodPlacement;
}

export interface OtherContainer {
  readonly name: string;
  /** Undefined if the container is running and has not failed. */
  readonly failure: string | undefined;
}

export type Placement = "zone" | "public-address";

/** The zone and public address that have been assigned to the pod. */
export interface PodPlacement extends Readonly<Record<Placement, string | undefined>> {
  readonly nodeName: string | undefined;
  /** The values that the member waits for before it starts. */
  readonly uses: readonly Placement[];
}

/** A container termination, as the kubelet recorded it in the pod's status. */
export interface ContainerTermination {
  /** Such as `OOMKilled`, `Error` or `Completed`. */
  readonly reason: string | undefined;
  readonly exitCode: number;
  /** The cause, extracted from the termination message if the kubelet kept one. */
  readonly terminationMessage: string | undefined;
  /** True if the container's last output has an OutOfMemoryError, whatever ended it afterwards. */
  readonly outOfMemory?: true;
  /** True if the container has been ready since, so any current problem has another cause. */
  readonly recovered: boolean;
}

/** A pod of a previous StatefulSet. Only its termination matters, because its member is neither polled nor counted. */
export type PreviousPod = Pick<PodFacts, "name" | "uid" | "ordinal" | "deletionDeadline" | "graceMillis" | "nodeLost">;
