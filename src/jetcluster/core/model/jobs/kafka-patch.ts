import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { ClusterContext } from "../cluster-context.ts";
import type { PodFacts } from "../pods/pod-facts.ts";
import { agentOf } from "./snapshot-patch.ts";

const firstAgentForKafka = 5;

/** Whether a member is known to lack the corrections of Kafka's default settings. HotRestart mode has no agent. */
export function lacksKafkaPatch(context: ClusterContext, pod: PodFacts): boolean {
  if (keepsStateOnMemberVolumes(context)) return true;
  const agent = agentOf(context, pod);
  return agent !== undefined && (!agent.resultsPatched || (agent.version ?? 0) < firstAgentForKafka);
}
