/** What a user does and reads while changing a cluster. */
import { expect } from "vitest";
import type { BlockedBy, JetCluster } from "../../../../src/api/jetcluster/jet-cluster.ts";
import type { TestedCluster } from "./jet-clusters.ts";

/** Waits until `status.blockedBy` has an entry for this check, and returns the entry. */
export async function waitForBlocker(cluster: TestedCluster, check: string): Promise<BlockedBy> {
  const found = ({ status }: JetCluster) => status?.blockedBy?.find((reason) => reason.check === check);
  return found(await cluster.waitFor(check, (now) => found(now) !== undefined, 120_000))!;
}

export async function statefulSetReplicas({ kubectl, name }: TestedCluster): Promise<number> {
  return Number(await kubectl("get", "statefulset", name, "-o=jsonpath={.spec.replicas}"));
}

export async function masterPod(cluster: TestedCluster): Promise<string | undefined> {
  return (await cluster.read()).status?.members?.find((member) => member.master)?.pod;
}

export async function annotate({ kubectl, name }: TestedCluster, key: string, value: string): Promise<void> {
  await kubectl("annotate", "--overwrite", "jetcluster", name, `${key}=${value}`);
}

/**
 * Expects each pattern to match the events that `kubectl describe` prints. Columns are separated by ` | `. An event
 * can arrive after the status that reports the same change.
 */
export async function expectEvents({ kubectl, name }: TestedCluster, ...lines: readonly RegExp[]): Promise<void> {
  const events = async () => {
    const text = await kubectl("describe", "jetcluster", name);
    return text.slice(text.indexOf("\nEvents:")).replace(/ {2,}/g, " | ");
  };
  for (const line of lines) await expect.poll(events, { timeout: 30_000, interval: 1_000 }).toMatch(line);
}
