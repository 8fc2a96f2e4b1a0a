/**
 * The baseline makes the operator's calls to Kubernetes and the engine back to back, with pods from the operator's own
 * builders. It waits only for what safety requires, keeps no ledger and writes no status.
 */

import type { V1StatefulSet } from "@kubernetes/client-node";
import { annotation, childNames } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { OperatorSettings } from "../../../../src/jetcluster/core/desired/desired-state-inputs.ts";
import { templateHash } from "../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import type { Side, SideContext } from "../side.ts";
import type { TimelineEvent } from "../steps.ts";
import { type Baseline, desiredContext } from "./baseline-context.ts";
import { rollOutTemplate, scale } from "./change-members.ts";
import { restartWithNewVersion, stopAndStart } from "./stop-and-start.ts";
import { deploy, resubmit, upgradeJob } from "./submit-jobs.ts";

/** The operator has used the low numbers for the first deployment. */
const firstAttempt = 100;

/** @throws Error if the baseline would build another pod template than the operator has */
export async function createBaselineSide(context: SideContext, settings: OperatorSettings): Promise<Side> {
  const { cluster, engine } = context;
  const timeline: TimelineEvent[] = [];
  let attempt = firstAttempt;
  const baseline: Baseline = {
    ...context,
    settings,
    begin: (step) => void timeline.push({ at: Date.now(), begins: step }),
    nextAttempt: () => attempt++,
  };
  await requireSameTemplate(baseline);
  return {
    scale: (members) => scale(baseline, members),
    rollOutTemplate: (members) => rollOutTemplate(baseline, members),
    async recover({ uuid }) {
      await engine.waitForMembers(cluster.requested().spec.replicas, uuid);
    },
    stopAndStart: (members) => stopAndStart(baseline, members),
    async upgradeEngine(members, job) {
      await restartWithNewVersion(baseline, members);
      await resubmit(baseline, job);
    },
    upgradeJob: (job, oldJobId) => upgradeJob(baseline, job, oldJobId),
    deploy: (job) => deploy(baseline, job),
    // The baseline does nothing in the background.
    waitUntilIdle: () => Promise.resolve(),
    readTimeline: async (since) => timeline.filter(({ at }) => at >= since),
  };
}

async function requireSameTemplate(baseline: Baseline): Promise<void> {
  const { api, at, name } = baseline.cluster.handle;
  const path = at("apps/statefulsets", childNames(name).statefulSet);
  const live = ((await api.request("GET", path)) as V1StatefulSet).metadata?.annotations?.[annotation.templateHash];
  const own = templateHash(desiredContext(baseline));
  if (own !== live) throw new Error(`the baseline's pod template has the hash ${own}, but the operator's has ${live}`);
}
