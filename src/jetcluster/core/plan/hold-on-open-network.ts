/**
 * Keeps a new cluster without TLS from getting data or jobs on a network that ignores its NetworkPolicy (docs/design/tls.md#network-test).
 * The hold is an ordinary stop, after which the start waits.
 */

import { keepsStateOnMemberVolumes } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { wantsTls } from "../../../api/jetcluster/spec/tls.ts";
import { enterHalting } from "../ledger/stop-transitions.ts";
import { withNextEpoch } from "../ledger/transition-helpers.ts";
import { describeOpenNetwork, policyNotEnforced } from "../messages/describe-open-network.ts";
import type { ClusterContext, LedgerContext } from "../model/cluster-context.ts";
import { observationTime } from "../model/observation.ts";
import { recoverState } from "../model/reconstruct-lost-ledger.ts";
import { sizeToKeepPods } from "../model/spec/desired-and-current-replicas.ts";
import { isStopRequested } from "../model/spec/stop-or-restart-needed.ts";
import type { Rule } from "./rule-combinators.ts";
import { planEffect } from "./step/build-effect-step.ts";
import { blocked, type Step, waitFor } from "./step/step.ts";

/** Marks the first ledger of a new JetCluster, so that a cluster that has ever run is never held. */
export function withNetworkTest(createStatefulSet: Rule): Rule {
  return (context) => {
    const step = createStatefulSet(context);
    if (step?.kind !== "effect" || step.effect.kind !== "CreateStatefulSet") return step;
    if (context.network === undefined || wantsTls(context.cluster.spec) || !isNew(context)) return step;
    return { ...step, effect: { ...step.effect, ledger: { ...step.effect.ledger, networkTest: "Due" } } };
  };
}

/** Pods that outlast an earlier JetCluster may have data. The status outlasts the StatefulSet of a held cluster. */
function isNew(context: ClusterContext): boolean {
  if (sizeToKeepPods(context) > 0) return false;
  const wasHeld = context.cluster.status?.blockedBy?.some(({ check }) => check === "PolicyNotEnforced");
  return wasHeld === true || recoverState(context)?.ofPredecessor !== false;
}

/** Clients are shut out and no restore begins while the members are joining, so they are still empty. */
export function testNetworkOfNewMembers(context: LedgerContext): Step | undefined {
  const { ledger, network, replicas: size } = context;
  if (!ledger.networkTest || ledger.operation?.step !== "Joining" || isStopRequested(context)) return undefined;
  if (network === "Testing") {
    return waitFor({
      check: "PolicyUnchecked",
      observed: "the operator is testing whether the network enforces the cluster's NetworkPolicy",
      needed: "the result, before the cluster gets data or jobs",
      remedies: [{ action: "wait: the test takes a few seconds, or half a minute if a closed port answers" }],
    });
  }
  if (network !== "Open") return undefined;
  if (!mayStopMembers(context)) return blocked(policyNotEnforced(context));
  const stop = { size, lossless: ledger.operation.lossless ?? false, because: "Suspend" } as const;
  const next = enterHalting({ ...ledger, networkTest: "Failed" }, stop, observationTime(context));
  const message = `stopping the empty members: ${describeOpenNetwork(context)}`;
  return planEffect(context, { kind: "Scale", from: size, to: 0, ledger: next }, message);
}

/**
 * Members with volumes come back only after a graceful stop of a formed cluster. A rebuilt ledger counts as formed and
 * may have an earlier cluster's loss, which a stop would settle without the user.
 */
function mayStopMembers(context: LedgerContext): boolean {
  const { operation, formedSize } = context.ledger;
  return !keepsStateOnMemberVolumes(context) && (operation?.kind === "Start" || formedSize === undefined);
}

/** While no member runs, the verdict is that of the test pod. */
export function holdOnOpenNetwork(context: LedgerContext): Step | undefined {
  const { networkTest, ...released } = withNextEpoch(context.ledger);
  if (networkTest !== "Failed" || !released.stopped || isStopRequested(context)) return undefined;
  switch (context.network) {
    case "Testing":
    case "Open":
      return blocked(policyNotEnforced(context));
    case "Closed":
      // The members are not tested again, because a rule that the operator cannot read may open their metrics port.
      return planEffect(context, { kind: "WriteLedger", ledger: released }, "the network enforces NetworkPolicies");
    case "Inconclusive":
    case "Untested":
    case undefined: {
      const effect = { kind: "WriteLedger", ledger: { ...released, networkTest: "Due" } } as const;
      return planEffect(context, effect, "ending the hold for the NetworkPolicy");
    }
  }
}
