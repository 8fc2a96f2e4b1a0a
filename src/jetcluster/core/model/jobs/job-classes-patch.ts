import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { runningEngine } from "../observed-ledger.ts";
import type { PodFacts } from "../pods/pod-facts.ts";
import { agentOf } from "./snapshot-patch.ts";

/**
 * Whether a member is known to need and to lack the patch of docs/decisions/0085-classes-per-job.md. Jet 4 has no Compact
 * serialization, and HotRestart mode has no agent.
 */
export function lacksJobClassesPatch(context: ClusterContext, pod: PodFacts): boolean {
  const isUnpatched = keepsStateOnMemberVolumes(context) || agentOf(context, pod)?.jobClassesPatched === false;
  return isUnpatched && runningEngine(context).line === "platform";
}
