/** The faults that last for a whole chaos run. */

import { forbidPod } from "../e2e/support/kubernetes/forbid-pod.ts";
import { patchSpec } from "./actions.ts";
import { clusterSizes, type Environment } from "./environment.ts";
import type { LastingKind } from "./schedule.ts";

export const lastingFaults: Record<LastingKind, (environment: Environment) => Promise<void>> = {
  /** Four of five members remain, so that a further fault still leaves a majority. */
  async absentPod(environment) {
    const { cluster } = environment;
    environment.replicas = clusterSizes.large;
    await patchSpec(cluster, { replicas: clusterSizes.large });
    await cluster.ready(clusterSizes.large);
    await forbidPod(cluster, clusterSizes.large - 1);
    environment.absentPods = 1;
  },
  lostBucket: ({ bucket }) => bucket.stopServing(),
};
