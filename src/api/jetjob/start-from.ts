/** `spec.startFrom`. A new form is one entry in `forms`, from which the one-of rule and the suggested patches follow. */

import * as z from "zod";
import { atomicMap, rules, text } from "../common/reusable-field-schemas.ts";
import { startFromCopy } from "./start-from-copy.ts";

const forms = {
  snapshot: text(253, "^[!-~]+$")
    .describe("Name of an exported snapshot in the cluster, such as one from status.snapshotCopies.")
    .exactOptional(),
  copy: startFromCopy.exactOptional(),
  empty: z.boolean().describe("Set it to true to start without state.").exactOptional(),
  time: text(40, String.raw`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-][01]\d:[0-5]\d)$`)
    .meta({
      format: "date-time",
      description:
        "Starts without state, and [reads Kafka](../guide/sources-and-sinks.md#replaying-a-topic) from this time on, such as 2026-03-01T08:00:00Z.",
    })
    .exactOptional(),
};

const startFromForms = Object.keys(forms);
const givenForms = startFromForms.map(
  (form) => `(has(self.${form})${form === "empty" ? " && self.empty" : ""} ? 1 : 0)`,
);

export const startFrom = z
  .object({ ...forms, token: text(63).describe("Any text. Change it to start from the same state again.") })
  .meta({
    description:
      "Replaces the job's state, once for each value of this field. Output that the job has produced since that state is produced again.",
    ...atomicMap,
    ...rules({
      rule: `${givenForms.join(" + ")} == 1`,
      message: `exactly one of ${startFromForms.filter((form) => form !== "empty").join(", ")} and empty: true must be given`,
    }),
  });

export type StartFrom = z.output<typeof startFrom>;

/** Returns the merge patch that sets the field to this value. It removes the other forms, which the API server would reject. */
export function startFromPatch(value: StartFrom): Record<string, unknown> {
  return { ...Object.fromEntries(startFromForms.map((form) => [form, null])), ...value };
}
