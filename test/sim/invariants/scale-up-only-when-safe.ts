import { resources } from "../../../src/kube/resource-types.ts";
import { isAlive, type Member } from "../model/member.ts";
import { specReplicas } from "../model/stateful-set-controller.ts";

import { storedLedger } from "../stored-cluster.ts";
import { byOperator, type Invariant } from "./invariant.ts";

/** New members may be added only while the cluster is not split. */
export const scaleUpOnlyWhenComplete: Invariant = {
  name: "scaleUpOnlyWhenComplete",
  message: "the replicas of a formed cluster increase only while it is complete and safe",
  committed(world, commit) {
    const { truth } = world;
    if (!byOperator(commit) || commit.resource !== resources.statefulSets || !commit.before) return undefined;
    const before = specReplicas(commit.before);
    const after = specReplicas(commit.object);
    const ledger = storedLedger(commit.before);
    if (before === 0 || after <= before || ledger?.formedSize === undefined) return undefined;
    // The cluster is stopped, stopping or starting. The operator only restores its original size after a manual scale.
    if (ledger.stopped || ledger.operation?.kind === "Start") return undefined;
    if (truth.wasWholeAndReachable(before)) return undefined;
    // A hold outlasts its instruction, which an operator that is cut off cannot repeat.
    const isWaiting = (member: Member) => isAlive(member) && !member.hasSigterm;
    const isAnyHeld = world.engine.members.some(
      (member) => member.instruction?.kind === "hold" && (isWaiting(member) || truth.recently(member.instruction.at)),
    );
    if (isAnyHeld && after <= (ledger.operation?.replicas ?? ledger.formedSize))
      return world.excuse("heldPodsTakenBack");
    return `grown from ${before} to ${after} while not whole, safe and reachable`;
  },
};
