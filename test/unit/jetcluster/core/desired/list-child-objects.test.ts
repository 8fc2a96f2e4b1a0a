import { describe, expect, test } from "vitest";
import {
  absentChildren,
  type Child,
  nonDisruptiveChildren,
} from "../../../../../src/jetcluster/core/desired/list-child-objects.ts";
import { templateHash } from "../../../../../src/jetcluster/core/desired/pod/pod-template.ts";
import { childObjects, desiredContext, hotRestart, podVariants } from "./desired-fixture.ts";

const names = (children: readonly Child[]) =>
  children.map(({ resource, object }) => `${resource}/${object.metadata?.name}`);

describe("the child objects of a cluster", () => {
  test("are complete, and the NetworkPolicy comes before anything reachable", () => {
    expect(names(nonDisruptiveChildren(desiredContext(), undefined))).toEqual([
      "serviceAccounts/orders",
      "networkPolicies/orders",
      "configMaps/orders-config",
      "services/orders-members",
      "services/orders",
      "podDisruptionBudgets/orders",
    ]);
    expect(absentChildren(desiredContext())).toEqual([
      { resource: "networkPolicies", name: "orders-archive" },
      { resource: "cronJobs", name: "orders-backup" },
    ]);
  });

  test("list the NetworkPolicy for deletion if the spec disables it", () => {
    const context = desiredContext({ spec: { network: { policy: "None" } } });
    expect(names(nonDisruptiveChildren(context, undefined))).not.toContain("networkPolicies/orders");
    expect(absentChildren(context)).toEqual([
      { resource: "networkPolicies", name: "orders" },
      { resource: "networkPolicies", name: "orders-archive" },
      { resource: "cronJobs", name: "orders-backup" },
    ]);
  });

  test("include a NetworkPolicy for the archive pods in Archive mode", () => {
    const losslessRestart = { mode: "Archive" as const, archive: { storage: { size: "1Gi" } } };
    const context = desiredContext({ spec: { losslessRestart } });
    expect(names(nonDisruptiveChildren(context, undefined))).toContain("networkPolicies/orders-archive");
    expect(absentChildren(context)).not.toContainEqual({ resource: "networkPolicies", name: "orders-archive" });
  });

  test("omit the ConfigMap while the StatefulSet has another template", () => {
    const context = desiredContext();
    expect(names(nonDisruptiveChildren(context, { templateHash: "another" }))).not.toContain(
      "configMaps/orders-config",
    );
    expect(names(nonDisruptiveChildren(context, { templateHash: undefined }))).not.toContain(
      "configMaps/orders-config",
    );
  });

  test("include the ConfigMap once the StatefulSet has the matching template", () => {
    const context = desiredContext();
    const live = { templateHash: templateHash(context) };
    expect(names(nonDisruptiveChildren(context, live))).toContain("configMaps/orders-config");
  });

  test.each(podVariants)(
    "of %s have the labels that the operator watches and are owned by the JetCluster",
    (_, context) => {
      for (const object of childObjects(context)) {
        expect(object.metadata?.namespace).toBe("shop");
        expect(object.metadata?.labels).toMatchObject({
          "app.kubernetes.io/managed-by": "jet-operator",
          "jet-operator.io/cluster": "orders",
        });
        expect(object.metadata?.ownerReferences).toEqual([
          {
            apiVersion: "jet-operator.io/v1beta1",
            kind: "JetCluster",
            name: "orders",
            uid: "uid-of-orders",
            controller: true,
            blockOwnerDeletion: true,
          },
        ]);
      }
    },
  );

  test.each(podVariants)("of %s are plain JSON without undefined values", (_, context) => {
    for (const object of childObjects(context)) expect(JSON.parse(JSON.stringify(object))).toStrictEqual(object);
  });

  test("are deterministic and do not mutate the context", () => {
    const context = desiredContext({ spec: { ...hotRestart, config: { hazelcast: { map: { a: {} } } } } });
    const before = structuredClone(context);
    expect(childObjects(context)).toEqual(childObjects(structuredClone(context)));
    expect(context).toEqual(before);
  });

  test.each([0, 1, 2])("allow %i evictions, and always allow evicting an unready pod", (disruptionsAllowed) => {
    const children = nonDisruptiveChildren(desiredContext({ disruptionsAllowed }), undefined);
    const budget = children.find(({ resource }) => resource === "podDisruptionBudgets")?.object;
    expect(budget).toMatchObject({
      spec: {
        maxUnavailable: disruptionsAllowed,
        selector: { matchLabels: { "jet-operator.io/cluster": "orders" } },
        unhealthyPodEvictionPolicy: "AlwaysAllow",
      },
    });
  });

  test("include a ServiceAccount that does not mount a token", () => {
    const [account] = nonDisruptiveChildren(desiredContext(), undefined);
    expect(account?.object).toMatchObject({ kind: "ServiceAccount", automountServiceAccountToken: false });
  });
});
