import { expect, test } from "vitest";
import { belongsTo } from "../../../../../../src/jetcluster/core/model/pods/belongs-to-jetcluster.ts";

const cluster = { name: "orders", namespace: "shop", uid: "this" };
const deleted = { ...cluster, deletionTimestamp: "2026-01-01T12:00:00Z" };
const labels = { "app.kubernetes.io/managed-by": "jet-operator", "jet-operator.io/cluster": "orders" };
const ownedBy = (uid: string, controller = true) => [
  { apiVersion: "v1", kind: "JetCluster", name: "orders", uid, controller },
];

test.each([
  ["with it as its controller", cluster, { labels: {}, ownerReferences: ownedBy("this") }, true],
  ["of a predecessor, which the garbage collector takes", cluster, { labels, ownerReferences: ownedBy("old") }, false],
  ["that lost its owner, by the operator's labels", cluster, { labels }, true],
  ["that has only an owner that does not control it", cluster, { labels, ownerReferences: ownedBy("x", false) }, true],
  ["without an owner while the JetCluster goes: it is to stay", deleted, { labels }, false],
  ["of another cluster", cluster, { labels: { ...labels, "jet-operator.io/cluster": "payments" } }, false],
  ["of a stranger", cluster, { labels: { "jet-operator.io/cluster": "orders" } }, false],
])("decides the ownership of an object %s", (_, owner, metadata, ours) => {
  expect(belongsTo({ ...owner, resourceVersion: "1" } as never, { metadata })).toBe(ours);
});
