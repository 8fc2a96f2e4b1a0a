/** The API for creating a JetCluster from a running cluster that the operator does not manage. */

import * as z from "zod";
import { atomic, type Rule, rules, text } from "../common/reusable-field-schemas.ts";
import { amount, longText, name, time } from "../common/shared-status-schemas.ts";

/** Its groups are an IPv6 address, any other host, and the port. */
export const sourceAddressPattern = "^(?:\\[([0-9a-fA-F:]+)\\]|(\\w[-.\\w]*))(?::([1-9][0-9]{0,4}))?$";

export const sourceCluster = z
  .object({
    address: text(260).meta({
      description: "The host of one member, or a Service. The port defaults to 5701.",
      ...rules({
        rule: `self.matches(r'${sourceAddressPattern}')`,
        message: "must be one HOST or HOST:PORT",
        messageExpression: `'must be one HOST or HOST:PORT, with an IPv6 address in brackets; it is "' + self + '"'`,
      }),
    }),
    clusterName: text(253).describe("The name that its clients use. Hazelcast's default is `dev`."),
  })
  .describe("A running cluster to copy, which is only read. It needs `suspend: true` (see docs/guide/migration.md).");

export type SourceCluster = z.output<typeof sourceCluster>;

/** A copy can leave things out, so members start only on a request that follows the report in `status.migration`. */
export const suspendedUntilCopied: Rule = {
  rule:
    "!has(self.spec.restoreFrom) || !has(self.spec.restoreFrom.cluster) || self.spec.suspend || " +
    "oldSelf.hasValue() && (!oldSelf.value().spec.suspend || has(self.status) && has(self.status.archive))",
  optionalOldSelf: true,
  message: "must be true until restoreFrom.cluster has been copied; if you need no copy, remove restoreFrom",
  fieldPath: ".spec.suspend",
};

/** A termination message cannot hold more items than this. */
const textList = (description: string) =>
  z
    .array(longText())
    .max(1_000)
    .meta({ ...atomic, description });

/** The archive program reports this, and the ledger keeps it. */
export const migrationStatus = z
  .object({
    version: name().describe("The source's engine version."),
    copiedSince: time().describe("When the copy began."),
    seconds: amount().describe("How long it took."),
    runningJobs: amount().describe("The number of jobs that were not suspended."),
    clients: amount().describe("The number of connected clients. Absent if unknown.").exactOptional(),
    notCopied: textList("What was left out, as `kind/name`."),
    warnings: textList("What to check before you rely on the copy."),
  })
  .describe("The result of copying spec.restoreFrom.cluster.");

export type MigrationReport = z.output<typeof migrationStatus>;
