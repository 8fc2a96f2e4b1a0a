import type { ComponentChildren } from "preact";
import type { OverviewRow } from "../../api-types.ts";
import { Status } from "./status.tsx";

/** The heading of a cluster's or a job's page. The children are `Fact`s. */
export function PageHeader({ row, children }: { readonly row: OverviewRow; readonly children: ComponentChildren }) {
  return (
    <header class="page-header">
      <div class="page-title">
        <h1>{row.name}</h1>
        <span role="status">
          <Status severity={row.severity}>{row.status}</Status>
        </span>
      </div>
      <dl class="inline-facts">{children}</dl>
    </header>
  );
}
