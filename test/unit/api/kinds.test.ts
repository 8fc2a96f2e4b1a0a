import { expect, test } from "vitest";
import * as z from "zod";
import { customResourceDefinition } from "../../../scripts/generate/crd.ts";
import { kindRulesTemplate } from "../../../scripts/generate/kind-rules.ts";
import { kindNames } from "../../../src/api/common/api-group-and-kind-names.ts";
import type { KindDescriptor } from "../../../src/api/common/kind-descriptor-types.ts";
import { kindDescriptors } from "../../../src/api/kinds.ts";

const widget: KindDescriptor = {
  names: kindNames({ kind: "Widget", version: "v1alpha1", plural: "widgets", shortNames: [] }),
  description: "A kind without the scale subresource.",
  spec: z.object({ cluster: z.string().max(40).describe("Name of the cluster.") }).describe("Desired state."),
  status: z.object({ observedGeneration: z.int().describe("Generation.") }).describe("Observed state."),
  rules: [],
  printerColumns: [],
  reference: {
    file: "docs/widget.md",
    introduction: "",
    example: "",
    children: { title: "", introduction: "", objects: [] },
  },
};

test("a second kind gets its own CRD", () => {
  const { metadata, spec } = customResourceDefinition(widget);
  expect(metadata.name).toBe("widgets.jet-operator.io");
  expect(spec.names).toMatchObject({ kind: "Widget", listKind: "WidgetList", singular: "widget" });
  expect(spec.versions.map(({ name, subresources }) => [name, subresources])).toEqual([["v1alpha1", { status: {} }]]);
  expect(JSON.stringify(spec)).not.toMatch(/jetcluster/i);
});

test("a second kind gets RBAC rules only for the subresources that it has", () => {
  const template = kindRulesTemplate([...kindDescriptors, widget]);
  for (const resource of ["[widgets]", "[widgets/status]", "[widgets/finalizers]", "[jetclusters/scale]"]) {
    expect(template).toContain(resource);
  }
  expect(template).not.toContain("widgets/scale");
});
