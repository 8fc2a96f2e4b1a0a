/** The validation rules and printer columns that every kind has. */

import type { PrinterColumn } from "./kind-descriptor-types.ts";
import type { Rule } from "./reusable-field-schemas.ts";
import { maxNameLength, namePattern } from "./validation-limits.ts";

/** Restricts `metadata.name`, so that the names that are derived from it are valid too. */
export const nameRule = (message: string): Rule => ({
  rule: `self.metadata.name.size() <= ${maxNameLength} && self.metadata.name.matches('${namePattern}')`,
  message,
});

export const readyReasonColumn = (name: string): PrinterColumn => ({
  name,
  type: "string",
  jsonPath: '.status.conditions[?(@.type=="Ready")].reason',
  description: "The reason of the Ready condition.",
});

export const ageColumn: PrinterColumn = {
  name: "Age",
  type: "date",
  jsonPath: ".metadata.creationTimestamp",
  description: "Time since creation.",
};
