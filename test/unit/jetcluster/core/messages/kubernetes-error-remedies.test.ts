import { expect, test } from "vitest";
import { remedyFor } from "../../../../../src/jetcluster/core/messages/kubernetes-error-remedies.ts";

/** The message of an API server with the admission plugin OwnerReferencesPermissionEnforcement. */
const ownerReferenceForbidden =
  'persistentvolumeclaims "orders-archive" is forbidden: cannot set an ownerRef on a resource you can\'t delete: , <nil>';

test.each([
  ["a PVC on which an owner reference is forbidden", ownerReferenceForbidden, "persistentVolumeClaims.allowDelete"],
  [
    "a quota that no size satisfies",
    'pods "orders-1" is forbidden: failed quota: team: must specify limits.cpu for: engine',
    "set the requests or limits that it names",
  ],
  [
    "a right that is missing",
    'services "orders" is forbidden: User "x" cannot patch resource "services" in API group "" in the namespace "shop"',
    "Helm",
  ],
  [
    "ids that OpenShift does not allow",
    'pods "orders-0" is forbidden: unable to validate against any security context constraint: ' +
      '[provider "restricted-v2": .spec.securityContext.fsGroup: Invalid value: []int64{1000}]',
    "openshift.io/sa.scc.uid-range",
  ],
])("suggests a remedy for %s", (_, message, remedy) => {
  expect(remedyFor(message)).toContain(remedy);
});

test("has no remedy for an unknown message", () => {
  expect(remedyFor("the moon is full")).toBeUndefined();
});
