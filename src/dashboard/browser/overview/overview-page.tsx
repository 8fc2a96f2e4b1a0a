import { useMemo } from "preact/hooks";
import type { OverviewRow } from "../../api-types.ts";
import { Notice } from "../components/notice.tsx";
import { Loading, PartProblem, ProblemNotice } from "../components/part.tsx";
import { Shell } from "../components/shell.tsx";
import { type OverviewState, updateOverview } from "../model/page-state.ts";
import { searchRows, severities, sortRows } from "../model/rows.ts";
import { useQueryParameter } from "../state/use-query-parameter.ts";
import { useStream } from "../state/use-stream.ts";
import { RowPanels } from "./row-panels.tsx";
import { SearchBox } from "./search-box.tsx";
import { SeverityFilter } from "./severity-filter.tsx";

export function OverviewPage() {
  const { state, connection } = useStream("/api/overview", updateOverview, {});
  const { session, sources } = state;
  const rows = useMemo(() => sortRows(state.rows?.values() ?? []), [state.rows]);
  return (
    <Shell title="Overview" session={session} connection={connection} source={sources?.clusters}>
      <header class="page-header">
        <h1>Clusters and jobs</h1>
        <p class="muted">{session && (session.namespace ? `Namespace ${session.namespace}` : "All namespaces")}</p>
      </header>
      {session?.fallback && <ProblemNotice problem={session.fallback} tone="neutral" icon="lock" />}
      <PartProblem part={sources?.clusters} />
      {!hasSameProblem(state) && <PartProblem part={sources?.jetJobs} />}
      {rows.length > 0 ? <FilteredRows rows={rows} /> : <NoRows state={state} />}
    </Shell>
  );
}

/** An unreachable API server affects both lists, and one notice is enough. */
function hasSameProblem({ sources }: OverviewState): boolean {
  return sources?.clusters.state === "disconnected" && sources.jetJobs.state === "disconnected";
}

function NoRows({ state: { sources, rows } }: { readonly state: OverviewState }) {
  if (!sources || !rows || sources.clusters.state === "loading") return <Loading what="clusters and jobs" />;
  if (sources.clusters.state !== "ready") return null;
  return (
    <Notice tone="neutral" title="There are no clusters yet">
      <p>
        Apply a JetCluster, and it appears here at once. To look elsewhere, start the dashboard with{" "}
        <code class="no-wrap">--namespace</code>, <code class="no-wrap">--all-namespaces</code> or{" "}
        <code class="no-wrap">--context</code>.
      </p>
    </Notice>
  );
}

function FilteredRows({ rows }: { readonly rows: readonly OverviewRow[] }) {
  const [query, setQuery] = useQueryParameter("q");
  const [status, setStatus] = useQueryParameter("status");
  const severity = severities.find((each) => each === status);
  const found = searchRows(rows, query);
  const shown = severity ? found.filter((row) => row.severity === severity) : found;
  return (
    <>
      <div class="toolbar">
        <SearchBox query={query} onChange={setQuery} />
        <SeverityFilter rows={found} selected={severity} onSelect={setStatus} />
      </div>
      {shown.length > 0 ? (
        <RowPanels rows={shown} />
      ) : (
        <Notice tone="neutral" icon="search" title="No cluster or job matches">
          <p>Search for part of a name, a namespace or a status, or select All to remove the filter.</p>
        </Notice>
      )}
    </>
  );
}
