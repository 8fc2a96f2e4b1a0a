import { Gauge, Registry } from "prom-client";

type Labels = Readonly<Record<string, string>>;
export type Sample = readonly [labels: Labels, value: number];

export interface HighCardinalityGaugeOptions {
  readonly name: string;
  readonly help: string;
  readonly labelNames: readonly string[];
  /**
   * Called on each scrape. Returns the samples, grouped by the labels that they share. Each group must have a unique
   * set of shared labels.
   */
  readonly groups: () => Iterable<readonly [common: Labels, samples: readonly Sample[]]>;
}

/**
 * A gauge for tens of thousands of series, which can render its own text. prom-client keeps several objects per series,
 * which takes more memory than everything else that the operator holds for a cluster.
 */
export class HighCardinalityGauge extends Gauge {
  readonly #options: HighCardinalityGaugeOptions;

  constructor(registry: Registry, options: HighCardinalityGaugeOptions) {
    const { groups, ...gaugeConfig } = options;
    super({
      ...gaugeConfig,
      registers: [registry],
      collect() {
        this.reset();
        for (const [common, samples] of groups()) {
          for (const [own, value] of samples) this.set({ ...common, ...own }, value);
        }
      },
    });
    this.#options = options;
  }

  /** Yields the same text as prom-client would write, in pieces. */
  *texts(): Generator<string> {
    const { name, help, groups } = this.#options;
    yield `# HELP ${name} ${help.replace(/[\\\n]/g, escapeCharacter)}\n# TYPE ${name} gauge\n`;
    for (const [common, samples] of groups()) {
      if (samples.length === 0) continue;
      const start = `${name}{${formatLabels(common).slice(1)}`;
      // If several samples have the same labels, the last one wins.
      const lines = new Map<string, string>();
      for (const [own, value] of samples) {
        const labels = formatLabels(own);
        lines.set(labels, `${start}${labels}} ${value}\n`);
      }
      yield [...lines.values()].join("");
    }
  }
}

/**
 * The length of the chunks in which a scrape is rendered. Strings of this size are freed cheaply by V8's
 * young-generation garbage collection. As a single string, a scrape of thousands of clusters would take a third of the
 * heap.
 */
const chunkLength = 32 * 1024;

/**
 * A registry that lets each `HighCardinalityGauge` render its own text. It supports only the Prometheus text format,
 * without default labels.
 */
export class StreamingRegistry extends Registry {
  override async metrics(): Promise<string> {
    return Buffer.concat(await this.parts()).toString();
  }

  /** Returns the same text as `metrics`, in buffers outside the JavaScript heap. */
  async parts(): Promise<Buffer[]> {
    const parts: Buffer[] = [];
    let text = "";
    for (const [index, metric] of this.getMetricsAsArray().entries()) {
      if (index > 0) text += "\n";
      const texts =
        metric instanceof HighCardinalityGauge
          ? metric.texts()
          : [await this.getSingleMetricAsString(metric.name), "\n"];
      for (const more of texts) {
        text += more;
        if (text.length < chunkLength) continue;
        parts.push(Buffer.from(text));
        text = "";
      }
    }
    return [...parts, Buffer.from(text)];
  }
}

const specialCharacters = /[\\\n"]/g;
const escapeCharacter = (character: string) => (character === "\n" ? "\\n" : `\\${character}`);

/** Formats the labels, each preceded by a comma. */
function formatLabels(labels: Labels): string {
  let text = "";
  for (const name in labels) text += `,${name}="${labels[name]?.replace(specialCharacters, escapeCharacter)}"`;
  return text;
}
