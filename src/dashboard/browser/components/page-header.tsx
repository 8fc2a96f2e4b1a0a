import type { ComponentChildren } from "preact";
import type { OverviewRow } from "../../api-types.ts";
import { Status } from "./status.tsx";

interface PageHeaderProps {
  readonly row: OverviewRow;
  /** A second `Status`, which follows the row's own. */
  readonly badge?: ComponentChildren;
  /** A list of `Fact`s. */
  readonly children: ComponentChildren;
}

/** The heading of a cluster's or a job's page. */
export function PageHeader({ row, badge, children }: PageHeaderProps) {
  return (
    <header class="page-header">
      <div class="page-title">
        <h1>{row.name}</h1>
        <span class="badges" role="status">
          <Status severity={row.severity}>{row.status}</Status>
          {badge}
        </span>
      </div>
      <dl class="inline-facts">{children}</dl>
    </header>
  );
}
