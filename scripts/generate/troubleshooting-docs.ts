/** Generates the tables of reasons in the manual. The text around them is edited in the page. */

import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { archiveErrors } from "../../src/api/reasons/archive-errors.ts";
import { autoscalingReasons } from "../../src/api/reasons/autoscaling-reasons.ts";
import { blockReasons } from "../../src/api/reasons/cluster-block-reasons.ts";
import { conditionTypes, normalReasons, warningReasons } from "../../src/api/reasons/cluster-conditions.ts";
import { eventReasons } from "../../src/api/reasons/cluster-events.ts";
import { jobBlockReasons, jobConditionReasons, jobEventReasons } from "../../src/api/reasons/job-reasons.ts";
import type { BlockingProblem, Explanation } from "../../src/api/reasons/reason-types.ts";
import { markdownTable } from "./markdown-table.ts";
import type { Output } from "./output.ts";

type TablesByHeading = Readonly<Record<string, string>>;

const notice = "<!-- npm run generate writes this table from src/api/reasons. -->";

type Reasons = Readonly<Record<string, Explanation>>;

const generatedTable = (header: readonly string[], rows: readonly (readonly string[])[]) =>
  `${notice}\n\n${markdownTable(header, rows)}`;

/** Has a row for each reason that may need an action. */
export function reasonTable(reasons: Reasons): string {
  const rows = Object.entries(reasons).flatMap(([name, { meaning, advice }]) =>
    advice === undefined ? [] : [[`\`${name}\``, meaning, advice]],
  );
  return generatedTable(["Reason", "What it means", "What to do"], rows);
}

function namesWithoutAdvice(reasons: Reasons): string {
  return Object.entries(reasons)
    .filter(([, { advice }]) => advice === undefined)
    .map(([name]) => `\`${name}\``)
    .join(", ");
}

function blockReasonTables(reasons: Readonly<Record<string, BlockingProblem>>, subject: string): TablesByHeading {
  const byName = Object.entries(reasons).sort(([a], [b]) => (a < b ? -1 : 1));
  const { transient = [], lasting = [] } = Object.groupBy(byName, ([, { resolution }]) =>
    resolution === "Transient" ? "transient" : "lasting",
  );
  return {
    [`${subject} that clear on their own`]: reasonTable(Object.fromEntries(transient)),
    [`${subject} that need your action`]: reasonTable(Object.fromEntries(lasting)),
  };
}

/** Replaces the first table under each heading. */
export function withTables(page: string, tables: TablesByHeading): string {
  const oldTable = /^(?:<!--.*-->\n\n)?\|.*(?:\n.+)*/m;
  const sections = page.split(/^(?=## )/m);
  for (const [heading, table] of Object.entries(tables)) {
    const index = sections.findIndex((each) => each.startsWith(`## ${heading}\n`));
    const section = sections[index] ?? "";
    if (!oldTable.test(section)) throw new Error(`the page needs the heading "${heading}" with a table under it`);
    sections[index] = section.replace(oldTable, () => table);
  }
  return sections.join("");
}

/** The links in the reasons' texts are relative to the guide, and a bare anchor is a section of the troubleshooting page. */
function withLinksFrom(file: string, text: string): string {
  return text.replaceAll(/(?<=\]\()[\w./-]*(?=[#)])/g, (path) =>
    posix.relative(posix.dirname(file), posix.join("docs/guide", path || "../reference/troubleshooting.md")),
  );
}

function pageOutput(file: string, tables: TablesByHeading): Output {
  const linked = Object.fromEntries(
    Object.entries(tables).map(([heading, table]) => [heading, withLinksFrom(file, table)]),
  );
  return { file, content: () => withTables(readFileSync(join(import.meta.dirname, "../..", file), "utf8"), linked) };
}

export const troubleshootingOutputs: readonly Output[] = [
  pageOutput("docs/reference/reasons.md", {
    Conditions: generatedTable(
      ["Condition", "It is True when"],
      Object.entries(conditionTypes).map(([type, { meaning }]) => [`\`${type}\``, meaning]),
    ),
    ...blockReasonTables(blockReasons, "Reasons"),
    "Warnings in conditions": reasonTable(warningReasons),
    "Errors of the archive Job": reasonTable(archiveErrors),
    Events: reasonTable(eventReasons),
    "Reasons that need no action": generatedTable(
      ["Where", "Reasons"],
      [
        ["Conditions of a cluster", namesWithoutAdvice(normalReasons)],
        ["Events of a cluster", namesWithoutAdvice(eventReasons)],
        ["Conditions of a JetJob", namesWithoutAdvice(jobConditionReasons)],
        ["Events of a JetJob", namesWithoutAdvice(jobEventReasons)],
      ],
    ),
    ...blockReasonTables(jobBlockReasons, "JetJob reasons"),
    "JetJob events": reasonTable(jobEventReasons),
  }),
  pageOutput("docs/reference/autoscaling.md", { Reasons: reasonTable(autoscalingReasons) }),
];
