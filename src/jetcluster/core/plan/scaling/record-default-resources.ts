import type { DefaultResources, Ledger } from "../../ledger/ledger.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";
import {
  chooseDefaultResources,
  inferDefaultResources,
  isSmallCopy,
  recordedDefaultResources,
} from "../../model/memory/default-resources.ts";
import { mayHaveState, recoverState } from "../../model/reconstruct-lost-ledger.ts";
import type { Rule } from "../rule-combinators.ts";

/** Adds the members' default resources to the ledger that a rule creates or rebuilds. */
export function withDefaultResourcesRecorded(rule: Rule): Rule {
  return (context) => {
    const step = rule(context);
    if (step?.kind !== "effect") return step;
    const { effect } = step;
    if (effect.kind !== "CreateStatefulSet" && effect.kind !== "WriteLedger") return step;
    const defaultResources = defaultsToRecord(context, effect.ledger);
    if (Object.keys(defaultResources).length === 0) return step;
    return { ...step, effect: { ...effect, ledger: { ...effect.ledger, defaultResources } } };
  };
}

/** A cluster that has state, or restores a large copy, gets no new defaults, because its data may need more memory. */
function defaultsToRecord(context: ClusterContext, { archive }: Ledger): DefaultResources {
  const { statefulSet, cluster, limitedResources = [] } = context;
  if (statefulSet) return recordedDefaultResources(statefulSet) ?? {};
  const recovered = recoverState(context);
  if (!mayHaveState(context, recovered)) {
    const mayNeedMore = archive !== undefined && !isSmallCopy(cluster.spec, archive);
    return mayNeedMore ? {} : chooseDefaultResources(cluster.spec, limitedResources);
  }
  return recovered?.defaultResources ?? inferDefaultResources(cluster.status?.inEffect?.resources);
}
