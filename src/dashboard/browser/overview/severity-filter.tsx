import type { OverviewRow, Severity } from "../../api-types.ts";
import { Icon } from "../components/icon.tsx";
import { severityLabels } from "../components/status.tsx";
import { formatInteger } from "../model/format.ts";
import { severities } from "../model/rows.ts";

interface SeverityFilterProps {
  readonly rows: readonly OverviewRow[];
  readonly selected: Severity | undefined;
  /** Receives an empty string for all severities. */
  onSelect(severity: Severity | ""): void;
}

export function SeverityFilter({ rows, selected, onSelect }: SeverityFilterProps) {
  return (
    <fieldset class="filters" aria-label="Filter by status">
      <button type="button" aria-pressed={selected === undefined} onClick={() => onSelect("")}>
        All <span class="muted">{formatInteger(rows.length)}</span>
      </button>
      {severities.map((severity) => (
        <button
          key={severity}
          type="button"
          class={`tone-${severity}`}
          aria-pressed={severity === selected}
          onClick={() => onSelect(severity === selected ? "" : severity)}
        >
          <Icon name={severity} />
          {severityLabels[severity]}{" "}
          <span class="muted">{formatInteger(rows.filter((row) => row.severity === severity).length)}</span>
        </button>
      ))}
    </fieldset>
  );
}
