/**
 * Follows one cluster with a streaming job from creation to deletion, through the changes that users make and those
 * that the operator refuses. Starting members takes most of a test's time, so all parts share the cluster, and each
 * depends on the previous ones.
 */
import { afterAll, afterEach, beforeAll, describe } from "vitest";
import { SmallRows } from "../../matrix/small-rows.ts";
import { removeWithVolumes } from "../support/archive/archived-clusters.ts";
import { testedEngines } from "../support/members/engines.ts";
import { operatorFor, printState } from "../support/operator/operator-for.ts";
import { testDeletion } from "./story/deletion.ts";
import { testDeletedPod, testDeletedStatefulSet, testKilledMember } from "./story/failures.ts";
import { testClients, testFormation } from "./story/formation.ts";
import { testIdleOperator } from "./story/idle.ts";
import { storyRows, testMatrixRows } from "./story/matrix-rows.ts";
import { testPendingTemplate } from "./story/pending-template.ts";
import { testBadImage, testSuspendingRoll } from "./story/rolling-updates.ts";
import { testPause, testRefusedScaleDown, testScaleDown, testScaleUp } from "./story/scaling.ts";
import { Story } from "./story/story.ts";
import { testUnsavedJob } from "./story/unsaved-job.ts";

describe.each(testedEngines)("a cluster of %s", (version) => {
  const story = new Story(version);

  beforeAll(async () => {
    story.operator = await operatorFor(story.cluster.namespace, { name: "orders", version });
    await removeWithVolumes(story.cluster);
    story.rows = await SmallRows.prepare(story.cluster, version, storyRows);
    return () => story.rows[Symbol.dispose]();
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === "fail") await printState(story.cluster, story.operator);
  });
  afterAll(() => story.operator?.end());

  testFormation(story);
  testClients(story);
  testDeletedPod(story);
  testScaleUp(story);
  testPause(story);
  testScaleDown(story);
  // From here on, the job's quorum is three, because it has run on five members.
  testSuspendingRoll(story);
  testBadImage(story);
  testRefusedScaleDown(story);
  testUnsavedJob(story);
  testPendingTemplate(story, () => {
    testKilledMember(story);
    testIdleOperator(story);
    testMatrixRows(story);
  });
  testDeletedStatefulSet(story);
  testDeletion(story);
});
