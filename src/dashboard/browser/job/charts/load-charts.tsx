import type { LiveView } from "../../../job-api-types.ts";
import { Panel } from "../../components/panel.tsx";
import { formatMillis, formatPercent, formatRate } from "../../model/format.ts";
import type { TimedLoad } from "../../model/load.ts";
import { Chart } from "./chart.tsx";
import type { ChartDefinition } from "./plot-options.ts";

const charts: readonly ChartDefinition[] = [
  {
    title: "Throughput",
    series: [
      { label: "In", field: "inPerSecond" },
      { label: "Out", field: "outPerSecond" },
    ],
    format: formatRate,
    top: (largest) => Math.max(1, largest * 1.15),
  },
  { title: "Queue fill", series: [{ label: "Fullest", field: "queueFill" }], format: formatPercent, top: () => 1 },
  {
    title: "Watermark lag",
    series: [{ label: "Largest", field: "watermarkLagMillis" }],
    format: formatMillis,
    top: (largest) => Math.max(1_000, largest * 1.15),
  },
];

interface LoadChartsProps {
  readonly live: LiveView;
  readonly history: readonly TimedLoad[];
  /** The name of a stage, or an empty string for the whole job. */
  readonly selected: string;
  onSelect(stage: string): void;
}

export function LoadCharts({ live, history, selected, onSelect }: LoadChartsProps) {
  const picker = (
    <select aria-label="Stage in the charts" value={selected} onChange={(event) => onSelect(event.currentTarget.value)}>
      <option value="">Whole job</option>
      {live.vertices.map(({ name }) => (
        <option key={name} value={name}>
          {name}
        </option>
      ))}
    </select>
  );
  return (
    <Panel title="Load" aside={picker}>
      <div class="charts">
        {charts.map((definition) => (
          <Chart
            key={definition.title}
            definition={definition}
            history={history}
            isMeasured={live.note === undefined}
          />
        ))}
      </div>
    </Panel>
  );
}
