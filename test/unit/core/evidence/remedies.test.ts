import { expect, test } from "vitest";
import { remedyFor } from "../../../../src/jetcluster/core/messages/remedies.ts";

/** As the API server says it with the plug-in OwnerReferencesPermissionEnforcement. */
const mayNotTie =
  'persistentvolumeclaims "orders-archive" is forbidden: cannot set an ownerRef on a resource you can\'t delete: , <nil>';

test.each([
  ["a claim that may not be given an owner", mayNotTie, "persistentVolumeClaims.allowDelete"],
  [
    "a right that is missing",
    'services "orders" is forbidden: User "x" cannot patch resource "services" in API group "" in the namespace "shop"',
    "Helm",
  ],
  [
    "ids that OpenShift does not allow",
    'pods "orders-0" is forbidden: unable to validate against any security context constraint: [provider "restricted-v2": .spec.securityContext.fsGroup: Invalid value: []int64{1000}]',
    "openshift.io/sa.scc.uid-range",
  ],
])("what helps against %s", (_, said, remedy) => {
  expect(remedyFor(said)).toContain(remedy);
});

test("a sentence that is not known has no remedy", () => {
  expect(remedyFor("the moon is full")).toBeUndefined();
});
