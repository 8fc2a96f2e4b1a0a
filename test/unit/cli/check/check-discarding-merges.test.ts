import { expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { discardingMergeProblems } from "../../../../src/cli/check/check-discarding-merges.ts";
import { recipeSpec } from "../../docs/consistency-recipe.ts";
import { cluster } from "../cluster-fixture.ts";

const property = "hazelcast.operation.fail.on.indeterminate.state";
const discarding = { "merge-policy": { "class-name": "DiscardMergePolicy" }, "split-brain-protection-ref": "majority" };
const engine = (hazelcast: Record<string, unknown>) => ({ config: { hazelcast } });
const map = (settings: object) => engine({ map: { "consistent.*": settings } });
const protection = (majority: object) => engine({ "split-brain-protection": { majority } });
const sized = (replicas: number) => ({ replicas, ...protection({ "minimum-cluster-size": (replicas + 1) / 2 }) });
const inZones = (zones: string) => ({ members: [...zones].map((zone, at) => ({ pod: `bank-${at}`, zone })) });

/** Checks the manual's recipe with these changes, and omits the introductory sentence. */
const problems = (changes: JetClusterSpecInput, status: object = {}) =>
  discardingMergeProblems(cluster("bank", status, recipeSpec(changes))).slice(1);

test.each<[string, JetClusterSpecInput, object?]>([
  ["no change", {}],
  ["seven members", sized(7)],
  ["just enough backups", map({ "backup-count": "2" })],
  ["a size that is only recommended", { autoscaling: { mode: "Recommend", maxReplicas: 9 } }],
  ["a zone for each member", { zoneAware: true }, inZones("abc")],
  ["a replicated map", engine({ replicatedmap: { prices: discarding } })],
  ["a protection function", { replicas: 5, ...protection({ "function-class-name": "bank.Majority" }) }],
  ["the user's own policy", map({ "backup-count": 0, "merge-policy": { "class-name": "bank.DiscardMergePolicy" } })],
])("accepts the recipe with %s", (_, changes, status = {}) => {
  expect(problems(changes, status)).toEqual([]);
});

test.each(["map", "queue", "list", "set", "multimap", "ringbuffer", "cache", "cardinality-estimator"])(
  "names the default backup count of a %s",
  (section) => {
    expect(problems(engine({ [section]: { default: discarding } }))).toEqual([
      `spec.config.hazelcast.${section}.default.backup-count is 1 by default. Set it to at least 2, because spec.replicas is 3 and each member needs a copy.`,
    ]);
  },
);

const fullName = { "merge-policy": { "class-name": "com.hazelcast.spi.merge.DiscardMergePolicy" } };

test.each<[RegExp, JetClusterSpecInput, object?]>([
  [/map.consistent.\*.backup-count is 0\. /, map({ ...fullName, "backup-count": 0 })],
  [/map.consistent.one.backup-count is 1 by/, engine({ map: { "consistent.one": discarding } })],
  [/is 1\..*Asynchronous/, map({ "backup-count": 1, "async-backup-count": 1 })],
  [/backup-count is \$SECRET/, map({ "backup-count": "$SECRET{copies}" })],
  [/tasks.durability is 1/, engine({ "scheduled-executor-service": { tasks: discarding } })],
  [/^spec.replicas is 9.*at most 7/, sized(9)],
  [/^spec.zoneAware .* is 5 .* 3 zones/, { ...sized(5), zoneAware: true }, inZones("abcab")],
  [/minimum-cluster-size is 2.*at least 3, because spec.replicas is 5/, { replicas: 5 }],
  [/at least 3, because status.replicas is 5/, {}, { replicas: 5 }],
  [/protection-ref is not set/, map({ "split-brain-protection-ref": undefined })],
  [/protection-ref is most\. /, map({ "split-brain-protection-ref": "most" })],
  [/majority.enabled is false by default/, protection({ enabled: undefined })],
  [/tolerance-millis is not set.*at most 50000/, protection({ "recently-active-split-brain-protection": undefined })],
  [
    /tolerance-millis is 20000.*at most 15000/,
    { config: { properties: { "hazelcast.max.no.heartbeat.seconds": 25 } } },
  ],
  [/pause-millis is not set/, protection({ "probabilistic-split-brain-protection": {} })],
  [/protect-on is READ\. /, protection({ "protect-on": "READ" })],
  [/state"\] is false/, { config: { properties: { [property]: "false" } }, jvm: { options: [`-D${property}=true`] } }],
])("reports only %s", (expected, changes, status = {}) => {
  expect(problems(changes, status)).toEqual([expect.stringMatching(expected)]);
});

test("judges by the size that autoscaling may reach", () => {
  expect(problems({ ...map({ "backup-count": 2 }), autoscaling: { mode: "Automatic", maxReplicas: 5 } })).toEqual([
    expect.stringMatching(/backup-count is 2.*at least 4, because spec.autoscaling.maxReplicas is 5/),
    expect.stringMatching(/minimum-cluster-size is 2.*at least 3/),
  ]);
});

test("requires the members' property, which may be a JVM option", () => {
  const config = { ...recipeSpec().config, properties: {} };
  const withOptions = (...options: string[]) =>
    discardingMergeProblems(cluster("bank", {}, { config, jvm: { options } }));
  expect(withOptions().at(-1)).toContain(`${property}"] is not set`);
  expect(withOptions(`-D${property}=true`)).toEqual([]);
});
