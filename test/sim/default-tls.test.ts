/** Clusters whose spec does not mention TLS, on networks that enforce their NetworkPolicy and on those that do not. */

import { expect, test } from "vitest";
import { findCondition } from "../../src/api/common/condition-and-blocker-entries.ts";
import { jetClusterResource } from "../../src/api/jetcluster/group-version-resource.ts";
import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { KubeClient, ObjectRef } from "../../src/kube/client/client.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { action } from "./bucket-user-actions.ts";
import { noFaults, randomHalfOfFaults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { detectMutant, Tally } from "./lanes.ts";
import type { PluginBehavior } from "./model/network-plugin.ts";
import { createRandom } from "./model/random.ts";
import { hasTls } from "./model/tls.ts";
import type { Mutant } from "./mutants.ts";
import { checkedWorld, expectLaneToPass } from "./report.ts";
import { runSchedule } from "./schedule.ts";
import { firstSeed } from "./settings.ts";
import { clusterName } from "./stored-cluster.ts";
import { until } from "./until.ts";
import {
  allGone,
  allJobsRun,
  createAgain,
  deleteCluster,
  deleteStatefulSet,
  edit,
  isSteady,
  isStopped,
  submit,
} from "./user-actions.ts";
import type { Workload } from "./workloads.ts";
import type { World } from "./world.ts";

const smallest: JetClusterSpecInput = { replicas: 3, losslessRestart: { mode: "Archive" } };
const network = { clients: [{ podSelector: { matchLabels: { app: "web" } } }] };
const listing = { ...smallest, network };

const ready = ({ cluster }: World) => cluster && findCondition(cluster, "Ready");
const isReady = (world: World) =>
  ready(world)?.status === "True" && ready(world)?.observedGeneration === world.cluster?.metadata.generation;
const admitting = ({ tls }: World) => tls.membersAdmittingPlainText.length;
const withTls = ({ pods }: World) => pods.filter(hasTls).length;

const runsJob = submit("counts", { protected: true }, { when: isSteady });
const losesRecord = action("deletes the TLS ConfigMap", isSteady, ({ api }) =>
  api.delete("person", resources.configMaps, `${clusterName}-tls`),
);
const stopAndStart = [edit({ suspend: true }, { when: allJobsRun }), edit({ suspend: false }, { when: isStopped })];

const open: Workload = { name: "listed clients on an open network", plugin: "ignores", spec: listing, acts: [runsJob] };
const enforced: Workload = { ...open, name: "listed clients behind a policy", plugin: "drops" };
const recreated: Workload = {
  ...open,
  name: "a cluster is created again from its volume",
  acts: [runsJob, deleteCluster({ when: allJobsRun }), createAgain({ when: allGone })],
};
const workloads: readonly Workload[] = [
  { ...open, acts: [runsJob, ...stopAndStart] },
  { ...enforced, acts: [runsJob, ...stopAndStart] },
  { ...enforced, name: "listed clients and a late plugin", plugin: "late" },
  { ...open, name: "the record and the StatefulSet are lost", acts: [losesRecord, deleteStatefulSet("Orphan")] },
  recreated,
];

function startedWorld(plugin: PluginBehavior, spec: JetClusterSpecInput): World {
  const world = checkedWorld({ seed: firstSeed, spec, faults: noFaults, invariants, plugin });
  world.startOperator();
  return world;
}

test("every cluster ends as its user wants, also with random faults", async () => {
  const tally = new Tally();
  await expectLaneToPass(tally.counters, "TLS by default", async () => {
    for (let seed = firstSeed; seed < firstSeed + 3; seed += 1) {
      const faults = seed === firstSeed ? noFaults : randomHalfOfFaults(createRandom(seed));
      const options = { seed, faults, invariants, restMillis: 60_000 };
      for (const workload of workloads) tally.add(await runSchedule(workload, options), workload, seed, faults);
    }
    return tally;
  });
});

test("the smallest manifest waits for neither the network test nor a file", async () => {
  const world = startedWorld("ignores", smallest);
  world.tls.allowsPrompts = false;
  await until(world, isReady);
  expect([ready(world)?.reason, withTls(world), admitting(world)]).toEqual(["Ready", 3, 0]);
  const waits = world.trace.filter((line) => /PolicyUnchecked|TlsChanging/.test(line));
  expect([waits, world.cluster && findCondition(world.cluster, "TlsInEffect")?.status]).toEqual([[], "True"]);
});

test.each([true, false])(
  "Ready waits until all members admit the listed clients (prompt files: %s)",
  async (allowsPrompts) => {
    const world = startedWorld("drops", listing);
    world.tls.allowsPrompts = allowsPrompts;
    await until(world, isReady);
    expect([ready(world)?.reason, withTls(world), admitting(world)]).toEqual(["Ready", 3, 3]);
  },
);

test("listed clients are refused on an open network, and admitted once it enforces the policy", async () => {
  const world = startedWorld("ignores", listing);
  await until(world, isReady);
  expect([ready(world)?.reason, admitting(world)]).toEqual(["ClientsNeedCertificates", 0]);
  Object.assign(world.plugin ?? {}, { behavior: "drops" });
  await until(world, (now) => ready(now)?.reason === "Ready");
  expect(admitting(world)).toBe(3);
});

test("listed clients are refused within a minute if the silence was only a lost probe", async () => {
  const world = startedWorld("drops", listing);
  await until(world, (now) => admitting(now) > 0);
  Object.assign(world.plugin ?? {}, { behavior: "ignores" });
  await world.timeline.advance(60_000);
  expect([ready(world)?.reason, admitting(world)]).toEqual(["ClientsNeedCertificates", 0]);
});

test("a network that opens later cuts listed clients off without a restart, until it closes again", async () => {
  const world = startedWorld("drops", listing);
  await until(world, isReady);
  await world.timeline.advance(120_000);
  const pods = world.pods.map(({ metadata }) => metadata.uid);
  Object.assign(world.plugin ?? {}, { behavior: "ignores" });
  await until(world, (now) => ready(now)?.reason === "ClientsNeedCertificates" && admitting(now) === 0);
  Object.assign(world.plugin ?? {}, { behavior: "drops" });
  await until(world, (now) => ready(now)?.reason === "Ready");
  expect([admitting(world), world.pods.map(({ metadata }) => metadata.uid)]).toEqual([3, pods]);
});

test("AllowPlainClients brings the clients back if a rule that the operator cannot read opens the tested port", async () => {
  const world = startedWorld("drops", listing);
  await until(world, isReady);
  Object.assign(world.plugin ?? {}, { behavior: "overruled" });
  await until(world, (now) => admitting(now) === 0);
  edit({ tls: { mode: "AllowPlainClients" } }).act(world);
  await world.timeline.advance(10_000);
  expect(admitting(world)).toBe(3);
  await world.timeline.advance(300_000);
  expect([ready(world)?.reason, admitting(world)]).toEqual(["PolicyNotEnforced", 3]);
});

test("a plugin that protects new pods late cuts no client off in a rolling update", async () => {
  const world = startedWorld("late", listing);
  await until(world, isReady);
  edit({ jvm: { options: ["-Dedited=true"] } }).act(world);
  await until(world, isReady);
  await world.timeline.advance(60_000);
  expect([admitting(world), world.events.filter(({ reason }) => reason === "ClientsNeedCertificates")]).toEqual([
    3,
    [],
  ]);
});

test("clients are admitted when they are listed, also after an operator restart, and refused when the list is empty", async () => {
  const world = startedWorld("drops", smallest);
  await until(world, isSteady);
  edit({ network }).act(world);
  await until(world, isReady);
  expect(admitting(world)).toBe(3);
  for (const operator of world.operators) world.crashed(operator);
  for (let second = 0; second < 60; second += 1) {
    await world.timeline.advance(1_000);
    expect([isReady(world), admitting(world)]).toEqual([true, 3]);
  }
  edit({ network: { ...network, clients: [] } }).act(world);
  await world.timeline.advance(10_000);
  expect(admitting(world)).toBe(0);
});

test("a cluster whose Secrets are refused starts without TLS, and neither it nor its successor gets it later", async () => {
  const world = startedWorld("drops", smallest);
  world.tls.refusal = "exceeded quota";
  await until(world, isSteady);
  expect(world.events.map(({ message }) => message).join()).toContain("without TLS (exceeded quota)");
  world.tls.refusal = undefined;
  for (const operator of world.operators) world.crashed(operator);
  deleteCluster().act(world);
  await until(world, allGone);
  createAgain().act(world);
  await until(world, isSteady);
  expect([withTls(world), world.cluster?.status?.tls]).toEqual([0, undefined]);
});

test("an edit that TLS cannot follow stops nothing, and Disabled lasts although the field is removed at once", async () => {
  const world = startedWorld("drops", smallest);
  await until(world, isSteady);
  const before = world.pods.map(({ metadata }) => metadata.uid);
  edit({ config: { hazelcast: { tpc: { enabled: true } } } }).act(world);
  await until(world, (now) => ready(now)?.reason === "TlsUnsupported");
  expect(world.pods.map(({ metadata }) => metadata.uid)).toEqual(before);
  edit({ tls: { mode: "Disabled" } }).act(world);
  await world.timeline.advance(1_000);
  world.api.change("person", jetClusterResource, clusterName, (object) => {
    const { tls: _, ...spec } = world.cluster!.spec;
    return { ...object, spec };
  });
  await until(world, (now) => isSteady(now) && withTls(now) === 0 && now.cluster?.status?.tls === undefined);
});

/** Only the first StatefulSet gets the mark of TLS, as if nothing but the StatefulSet recorded the default. */
function forgettingTls(client: KubeClient): KubeClient {
  let created = 0;
  const strip = (body: object) => JSON.parse(JSON.stringify(body).replaceAll(`"${annotation.tls}"`, '"forgotten"'));
  const isRecreation = ({ resource }: ObjectRef) => resource === resources.statefulSets && created++ > 0;
  return {
    ...client,
    create: (ref, body, ...rest) => client.create(ref, isRecreation(ref) ? strip(body) : body, ...rest),
  };
}

test.each<Mutant>([
  {
    name: "admits listed clients without a test",
    caughtBy: "noPlainTextOnOpenNetwork",
    tls: { testsNetwork: false },
    workloads: [open],
  },
  {
    name: "forgets TLS with the JetCluster",
    caughtBy: "defaultTlsStays",
    client: forgettingTls,
    workloads: [recreated],
  },
])("an operator that $name violates $caughtBy", async (mutant) => {
  expect(await detectMutant(mutant, 3)).toContain(mutant.caughtBy);
});
