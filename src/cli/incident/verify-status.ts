import { label } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { findOperators, operatorOf } from "../../kube/leader/find-operators.ts";
import { resources } from "../../kube/resource-types.ts";
import { compareWithPods, markOutdated, type PodReadiness } from "../../views/outdated-status.ts";
import type { Session } from "../api-server-session.ts";
import type { Selection } from "../jetjob/fetch-jet-jobs.ts";

/** Marks each status that the operator's Lease or the member pods contradict. */
export async function verifyStatus(session: Session, { clusters, jobs }: Selection, now: number): Promise<Selection> {
  const [operators, pods] = await Promise.all([findOperators(session, now), listMemberPods(session, clusters)]);
  const outageOf = ({ namespace }: { readonly namespace: string }) => operatorOf(operators, namespace)?.outage;
  return {
    clusters: clusters.map((each) =>
      markOutdated(each, compareWithPods(each, { pods, now, outage: outageOf(each.metadata) })),
    ),
    jobs: jobs.map((each) => markOutdated(each, outageOf(each.metadata))),
  };
}

async function listMemberPods(
  { client }: Session,
  [first, ...others]: Selection["clusters"],
): Promise<readonly PodReadiness[]> {
  if (!first) return [];
  const { namespace, name } = first.metadata;
  const query = {
    namespace: others.every(({ metadata }) => metadata.namespace === namespace) ? namespace : undefined,
    labelSelector: others.length === 0 ? `${label.cluster}=${name}` : label.cluster,
  };
  return (await client.list<PodReadiness>(resources.pods, query).catch(() => undefined))?.items ?? [];
}
