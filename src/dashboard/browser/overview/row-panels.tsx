import type { OverviewRow } from "../../api-types.ts";
import { Panel } from "../components/panel.tsx";
import { attentionColumns, clusterColumns, jobColumns } from "../components/row-columns.tsx";
import { type Column, RowTable } from "../components/row-table.tsx";
import { formatInteger } from "../model/format.ts";

export function RowPanels({ rows }: { readonly rows: readonly OverviewRow[] }) {
  const urgent = rows.filter(({ severity }) => severity === "problem" || severity === "warning");
  return (
    <>
      <RowPanel title="Needs attention" rows={urgent} columns={attentionColumns} />
      <RowPanel title="Clusters" rows={rows.filter((row) => row.kind === "cluster")} columns={clusterColumns} />
      <RowPanel title="Jobs" rows={rows.filter((row) => row.kind === "job")} columns={jobColumns} />
    </>
  );
}

interface RowPanelProps<Row> {
  readonly title: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
}

function RowPanel<Row extends OverviewRow>({ title, rows, columns }: RowPanelProps<Row>) {
  if (rows.length === 0) return null;
  return (
    <Panel title={title} count={formatInteger(rows.length)}>
      <RowTable rows={rows} columns={columns} initialLimit={10} />
    </Panel>
  );
}
