import type uPlot from "uplot";
import type { LoadMeasurements } from "../../../job-api-types.ts";
import { formatClock } from "../../model/format.ts";
import type { TimedLoad } from "../../model/load.ts";

export interface ChartDefinition {
  readonly title: string;
  /** At most two. The second one is dashed, so that the two differ in more than color. */
  readonly series: readonly { readonly label: string; readonly field: keyof LoadMeasurements }[];
  format(value: number | undefined): string;
  /** Returns the upper end of the vertical axis. */
  top(largest: number): number;
}

export const chartHeight = 150;

const minSpanSeconds = 60;
const tickSeconds = [15, 30, 60, 120, 180, 300, 600, 1_800, 3_600, 21_600, 86_400];

const token = (name: string) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

export function plotData({ series }: ChartDefinition, history: readonly TimedLoad[]): uPlot.AlignedData {
  const values = series.map(({ field }) => history.map(({ load }) => load[field] ?? null));
  return [history.map(({ atMillis }) => atMillis / 1_000), ...values];
}

export function plotOptions(
  { series, format, top }: ChartDefinition,
  onPoint: (index?: number) => void,
): uPlot.Options {
  const axis = { stroke: () => token("text-muted"), font: `11px ${token("font-text")}`, ticks: { show: false } };
  const grid = { stroke: () => token("border"), width: 1 };
  return {
    width: 300,
    height: chartHeight,
    padding: [8, 26, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false }, sync: { key: "load" } },
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
    scales: {
      x: { range: (_, first, last) => [Math.min(first, last - minSpanSeconds), last] },
      y: { range: (_, __, largest) => [0, top(largest ?? 0)] },
    },
    axes: [
      {
        ...axis,
        size: 24,
        space: 70,
        incrs: tickSeconds,
        grid: { show: false },
        values: (_, ticks) => ticks.map((at) => formatClock(at * 1_000)),
      },
      {
        ...axis,
        size: 54,
        space: 28,
        grid,
        values: (_, ticks) => ticks.map((value) => (value === 0 ? "0" : format(value))),
      },
    ],
    series: [{}, ...series.map((_, index) => seriesStyle(index))],
  };
}

function seriesStyle(index: number): uPlot.Series {
  const line = { stroke: () => token(`series-${index + 1}`), width: 1.75, points: { show: false } };
  return index === 0 ? { ...line, fill: () => token("series-1-fill") } : { ...line, dash: [5, 4] };
}
