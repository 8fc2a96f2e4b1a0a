import type * as z from "zod";
import type { KindNames } from "./api-group-and-kind-names.ts";
import type { Rule } from "./reusable-field-schemas.ts";

/**
 * Everything that `npm run generate` needs to know about a kind to write its CRD, its API reference and the chart's
 * RBAC rules for it. Every kind is namespaced and has the `status` subresource.
 */
export interface KindDescriptor {
  readonly names: KindNames;
  /** The text that `kubectl explain` shows for the kind. */
  readonly description: string;
  readonly spec: z.ZodType;
  readonly status: z.ZodType;
  /** The validation rules of the whole object. Only these can read `metadata.name`. */
  readonly rules: readonly Rule[];
  /** The columns of `kubectl get`. */
  readonly printerColumns: readonly PrinterColumn[];
  /** Set if the kind has the `scale` subresource. */
  readonly scale?: {
    readonly specReplicasPath: string;
    readonly statusReplicasPath: string;
    readonly labelSelectorPath: string;
  };
  readonly reference: ReferencePage;
}

export interface PrinterColumn {
  readonly name: string;
  readonly type: "integer" | "string" | "date";
  readonly jsonPath: string;
  /** Set for a column that only `-o wide` shows. */
  readonly priority?: 1;
  readonly description: string;
}

/** The parts of a kind's API reference that cannot be derived from its schema. All texts are Markdown. */
export interface ReferencePage {
  /** Path relative to the repository root. */
  readonly file: string;
  readonly introduction: string;
  /** The YAML of a short example, without `apiVersion` and `kind`. */
  readonly example: string;
  /** The objects that the operator creates for an object of this kind. */
  readonly children: {
    readonly title: string;
    readonly introduction: string;
    readonly objects: readonly (readonly [description: string, name: string])[];
  };
}
