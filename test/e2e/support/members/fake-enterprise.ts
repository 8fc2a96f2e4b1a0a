import { clusterHost } from "../../../cluster/cluster.ts";
import type { Facts, Job } from "../../../fake-enterprise/facts.ts";
import { ensureImage } from "../../../images/images.ts";
import type { TestedCluster } from "./jet-clusters.ts";

/** Builds the fake member image and imports it into the nodes under the name of the Enterprise image. */
export async function fakeEnterpriseImage(): Promise<void> {
  const { tar } = await ensureImage("fake-enterprise", console.log);
  await clusterHost.importImage(tar);
}

/**
 * The endpoints that only fake members have (test/fake-enterprise/README.md), called through the API server's proxy.
 */
export interface FakeMembers {
  /**
   * Starts a counting job.
   * @returns its ID.
   */
  submit(job: { readonly name: string; readonly protection?: boolean }): Promise<string>;
  /** Returns all jobs and their executions, as the member in this pod reports them. */
  jobs(pod: string): Promise<Job[]>;
  facts(pod: string): Promise<Facts>;
  control(pod: string, controls: { readonly refusePassive?: boolean; readonly holdSnapshots?: boolean }): Promise<void>;
}

export function fakeMembers({ api, namespace }: TestedCluster): FakeMembers {
  const at = (pod: string, path: string) => `/api/v1/namespaces/${namespace}/pods/${pod}:5701/proxy/fake/${path}`;
  return {
    async submit(job) {
      const { id } = (await api.request("POST", at("vault-0", "jobs"), job)) as { id: string };
      return id;
    },
    jobs: async (pod) => (await api.request("GET", at(pod, "jobs"))) as Job[],
    facts: async (pod) => ((await api.request("GET", at(pod, "member"))) as { facts: Facts }).facts,
    async control(pod, controls) {
      await api.request("POST", at(pod, "controls"), controls);
    },
  };
}
