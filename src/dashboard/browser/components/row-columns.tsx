/** The columns of the tables of clusters and jobs. */

import type { ClusterRow, JobRow, OverviewRow } from "../../api-types.ts";
import { noValue } from "../model/format.ts";
import type { Column } from "./row-table.tsx";
import { Age, Ago } from "./time.tsx";

const number = "column-number wide-only";
const text = "column-text wide-only";

const namespace: Column<OverviewRow> = { title: "Namespace", classes: text, cell: (row) => row.namespace };
const age: Column<OverviewRow> = { title: "Age", classes: number, cell: (row) => <Age at={row.createdAt} /> };
const summary: Column<OverviewRow> = {
  title: "Details",
  classes: "column-summary widest-only",
  cell: (row) => <span title={row.summary}>{row.summary}</span>,
};

export const attentionColumns: readonly Column<OverviewRow>[] = [
  namespace,
  { title: "Kind", classes: "column-text widest-only", cell: describeKind },
  { title: "Details", classes: "column-message", cell: (row) => <span>{row.summary}</span> },
];

function describeKind(row: OverviewRow): string {
  return row.kind === "cluster" ? "Cluster" : `Job in ${row.cluster}`;
}

export const clusterColumns: readonly Column<ClusterRow>[] = [
  namespace,
  { title: "Version", classes: "column-text widest-only", cell: (row) => row.version ?? noValue },
  summary,
  { title: "Members", classes: "column-number", cell: (row) => `${row.readyMembers}/${row.desiredMembers}` },
  { title: "Jobs", classes: number, cell: (row) => `${row.runningJobs}/${row.totalJobs}` },
  age,
];

const revision: Column<JobRow> = {
  title: "Revision",
  classes: "column-number",
  cell: (row) => (row.managed ? (row.revision ?? noValue) : <span class="muted">No JetJob</span>),
};
const data: Column<JobRow> = { title: "Data", classes: number, cell: (row) => row.data ?? noValue };
const restarts: Column<JobRow> = { title: "Restarts", classes: number, cell: (row) => row.restarts ?? noValue };

export const jobColumns: readonly Column<JobRow>[] = [
  namespace,
  { title: "Cluster", classes: text, cell: (row) => row.cluster },
  summary,
  data,
  revision,
  restarts,
  { ...age, classes: "column-number widest-only" },
];

/** On a cluster's page, the namespace and the cluster are known. */
export const clusterJobColumns: readonly Column<JobRow>[] = [
  data,
  revision,
  restarts,
  { title: "Snapshot", classes: number, cell: (row) => <Ago at={row.lastSnapshotAt} /> },
];
