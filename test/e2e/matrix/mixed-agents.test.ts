/** During this rolling update, members with the agent of 0.5.0 and members with today's hand data to each other. */

import { expect, onTestFailed, onTestFinished, test } from "vitest";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { failures } from "../../matrix/cells.ts";
import { emptyNamespace, matrixSpec, memberLogsCell, namespace, startOperator } from "../../matrix/matrix-run.ts";
import { operations } from "../../matrix/operations.ts";
import { settings } from "../../matrix/settings.ts";
import { SmallRows } from "../../matrix/small-rows.ts";
import { podUids } from "../support/jobs/job-cluster.ts";
import { condition, type TestedCluster } from "../support/members/jet-clusters.ts";
import { printState } from "../support/operator/operator-for.ts";
import { switchToCurrent, switchToRelease } from "../support/operator/released-chart.ts";

const setup = { version: "5.7.0", collector: "G1" } as const;
const installation = { name: settings.name, namespace: `${settings.name}-system`, watches: namespace };
const rollingUpdate = operations.find(({ name }) => name === "rolling-update")!;

const agentsOf = async (cluster: TestedCluster) =>
  (await cluster.pods()).map(({ metadata }) => metadata.annotations?.[annotation.classesHash]);

/** Deletes the master, which the update would replace last, as soon as the first new member has joined. */
async function deleteMasterMidway(cluster: TestedCluster): Promise<void> {
  const old = (await cluster.read()).status?.members ?? [];
  const isNew = (uuid: string | undefined) => uuid !== undefined && old.every((member) => member.uuid !== uuid);
  await cluster.waitFor("a new member", ({ status }) => status?.members?.some(({ uuid }) => isNew(uuid)) === true);
  expect(new Set(await agentsOf(cluster)).size).toBe(2);
  await cluster.kubectl("delete", "pod", old.find(({ master }) => master)!.pod, "--wait=false");
}

test("a rolling update from members of 0.5.0 loses nothing, with a journal job and a deleted pod", {
  timeout: 1_800_000,
}, async () => {
  const operator = await startOperator();
  onTestFinished(() => operator.end());
  await switchToRelease(installation, "8b0364fd");
  const cluster = await emptyNamespace(setup.version);
  onTestFailed(() => printState(cluster, operator));
  using rows = await SmallRows.prepare(cluster, setup.version, { rows: /^written-journal$/, submissions: ["jetjob"] });
  await cluster.apply(matrixSpec(setup, "small"));
  await cluster.ready(3);
  expect(failures(await rows.start())).toEqual([]);
  const [oldAgent] = await agentsOf(cluster);
  const pods = await podUids(cluster);

  await switchToCurrent(installation);
  await operator.leads();
  expect(await podUids(cluster)).toEqual(pods);
  const began = Date.now();
  const cells = await rows.across("Live", () => Promise.all([rollingUpdate.run(cluster), deleteMasterMidway(cluster)]));
  expect([...cells, memberLogsCell(began)]).toMatchObject([{ verdict: "Exact" }, { verdict: "Exact" }]);
  expect(await agentsOf(cluster)).not.toContain(oldAgent);
  expect(condition(await cluster.ready(3), "StateLost")?.status).toBe("False");
});
