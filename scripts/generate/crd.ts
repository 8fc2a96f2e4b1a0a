import { stringify } from "yaml";
import { z } from "zod";
import { group } from "../../src/api/common/api-group-and-kind-names.ts";
import type { KindDescriptor } from "../../src/api/common/kind-descriptor-types.ts";
import { kindDescriptors } from "../../src/api/kinds.ts";
import type { Output } from "./output.ts";
import { type JsonSchema, type Structural, structural } from "./structural.ts";

const toStructuralSchema = (schema: z.ZodType) =>
  structural(z.toJSONSchema(schema, { target: "openapi-3.0", io: "input" }) as JsonSchema);

/** Returns the schema of a whole object of this kind. */
export function objectSchema({ names, description, spec, status, rules }: KindDescriptor): Structural {
  return {
    type: "object",
    description,
    required: ["spec"],
    properties: {
      apiVersion: { type: "string", description: `Always ${names.apiVersion}.` },
      kind: { type: "string", description: `Always ${names.kind}.` },
      metadata: { type: "object" },
      spec: toStructuralSchema(spec),
      // The default prevents kstatus (Flux, Helm) from treating an object as ready before an operator has reconciled
      // it.
      status: { ...toStructuralSchema(status), default: { observedGeneration: -1 } },
    },
    "x-kubernetes-validations": [...rules],
  };
}

/** Prevents GitOps tools from pruning the CRD, because deleting it deletes every object of its kind. */
const neverPruned = {
  "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
  "kustomize.toolkit.fluxcd.io/prune": "disabled",
};

/**
 * Returns the CustomResourceDefinition. It is not in the category `all`, so that `kubectl delete all --all` does not
 * delete the kind's objects.
 */
export function customResourceDefinition(descriptor: KindDescriptor) {
  const { names, printerColumns, scale } = descriptor;
  const { kind, plural, singular, shortNames, version } = names;
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}`, annotations: neverPruned },
    spec: {
      group,
      scope: "Namespaced",
      names: { kind, listKind: `${kind}List`, plural, singular, shortNames },
      versions: [
        {
          name: version,
          served: true,
          storage: true,
          additionalPrinterColumns: printerColumns,
          subresources: { status: {}, ...(scale && { scale }) },
          schema: { openAPIV3Schema: objectSchema(descriptor) },
        },
      ],
    },
  };
}

function crdYaml(descriptor: KindDescriptor): string {
  const body = stringify(customResourceDefinition(descriptor), { lineWidth: 0, aliasDuplicateObjects: false });
  return `# Made from src/api by \`npm run generate\`; edit that.\n${body}`;
}

export const crdOutputs: readonly Output[] = kindDescriptors.flatMap((descriptor) =>
  ["crds", "charts/jet-operator/crds"].map((folder) => ({
    file: `${folder}/${group}_${descriptor.names.plural}.yaml`,
    content: () => crdYaml(descriptor),
  })),
);
