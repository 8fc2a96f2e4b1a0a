import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { formatClock } from "../../model/format.ts";
import type { TimedLoad } from "../../model/load.ts";
import { useWidth } from "../../state/use-width.ts";
import { type ChartDefinition, chartHeight, plotData, plotOptions } from "./plot-options.ts";

interface ChartProps {
  readonly definition: ChartDefinition;
  readonly history: readonly TimedLoad[];
  /** False while the engine reports nothing, so that the last sample is not the present. */
  readonly isMeasured: boolean;
}

/** A chart over time. Its caption has the latest values, or those under the pointer. */
export function Chart({ definition, history, isMeasured }: ChartProps) {
  const { title, series, format } = definition;
  const [pointedIndex, setPointedIndex] = useState<number | undefined>(undefined);
  const ref = usePlot(definition, history, setPointedIndex);
  const pointed = pointedIndex === undefined ? undefined : history[pointedIndex];
  const shown = pointed ?? (isMeasured ? history.at(-1) : undefined);
  const isEmpty = history.every(({ load }) => series.every(({ field }) => load[field] === undefined));
  return (
    <figure class="chart">
      <figcaption>
        <h3>
          {title} {pointed && <span class="muted">at {formatClock(pointed.atMillis)}</span>}
        </h3>
        {series.map(({ label, field }, index) => (
          <span key={label} class={`series series-${index + 1}`}>
            {label} <strong>{format(shown?.load[field])}</strong>
          </span>
        ))}
      </figcaption>
      <div ref={ref} class="plot" aria-hidden="true" />
      {isEmpty && (
        <p class="chart-empty">
          {isMeasured && history.length < 2 ? "Collecting samples…" : "The engine reports no value."}
        </p>
      )}
    </figure>
  );
}

/** Keeps a plot in the element that is given the returned ref. */
function usePlot(definition: ChartDefinition, history: readonly TimedLoad[], onPoint: (index?: number) => void) {
  const { ref, width } = useWidth();
  const plot = useRef<uPlot | undefined>(undefined);
  useEffect(() => {
    const created = new uPlot(plotOptions(definition, onPoint), plotData(definition, []), ref.current ?? undefined);
    plot.current = created;
    // A canvas does not follow CSS variables, so a change of theme needs a redraw.
    const theme = matchMedia("(prefers-color-scheme: dark)");
    const redraw = () => created.redraw();
    theme.addEventListener("change", redraw);
    return () => {
      theme.removeEventListener("change", redraw);
      created.destroy();
    };
  }, [definition, onPoint, ref]);
  useEffect(() => {
    if (width > 0) plot.current?.setSize({ width, height: chartHeight });
  }, [width]);
  useEffect(() => plot.current?.setData(plotData(definition, history)), [definition, history]);
  return ref;
}
