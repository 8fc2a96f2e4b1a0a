import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import { createEngineRest } from "../../../src/engine/rest/client.ts";
import { createSnapshotSource } from "../../../src/jetcluster/controller/observe/check-snapshot-completeness.ts";
import { createJobSource } from "../../../src/jetcluster/controller/observe/list-and-cache-jet-jobs.ts";
import type { JobsFacts } from "../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import type { KnownMember } from "../../../src/jetcluster/core/model/membership/member-facts.ts";
import { clusterName, type TestMember } from "./members.ts";

const addresses = podOrLoopbackAddresses();
const engine = createEngineJobs({ addresses });
const rest = createEngineRest({ addresses });
const signal = new AbortController().signal;

const ignored = () => undefined;

/**
 * Returns a function that observes jobs as the operator does. Each new function has an empty cache, like an operator
 * that has just started.
 */
export function createTestJobObserver(): (members: readonly TestMember[]) => Promise<JobsFacts> {
  const source = createJobSource(engine, createSnapshotSource(engine, Date.now, ignored), () => performance.now());
  const state = { key: "a/b", lifetime: signal };
  return async (members) =>
    source.observe(state, { members: await readKnownMembers(members), clusterName, isSteady: false }, signal);
}

async function readKnownMembers(members: readonly TestMember[]): Promise<KnownMember[]> {
  const views = await Promise.all(members.map(({ address }) => rest.view(address, signal)));
  return views.flatMap((view, index) => {
    const uuid = view.known ? view.value.members.find((member) => member.local)?.uuid : undefined;
    if (!view.known || uuid === undefined) return [];
    const healthyFields = {
      reportsJoined: true,
      nodeState: "ACTIVE",
      clusterState: "ACTIVE" as const,
      safe: true,
      migrations: 0,
    };
    return [
      {
        pod: `orders-${index}`,
        podUid: `${index}`,
        known: true as const,
        uuid,
        view: view.value.members,
        ...healthyFields,
      },
    ];
  });
}
