import { Gauge, Registry } from "prom-client";

type Labels = Readonly<Record<string, string>>;
export type Sample = readonly [labels: Labels, value: number];

export interface WideGaugeOptions {
  readonly name: string;
  readonly help: string;
  readonly labelNames: readonly string[];
  /** Asked at each scrape: samples by the labels that they have in common, which no other group has. */
  readonly groups: () => Iterable<readonly [common: Labels, samples: readonly Sample[]]>;
}

/** A gauge of tens of thousands of series. prom-client keeps several objects for each, more than all else that the operator knows of a cluster. */
export class WideGauge extends Gauge {
  readonly #options: WideGaugeOptions;

  constructor(registry: Registry, options: WideGaugeOptions) {
    const { groups, ...described } = options;
    super({
      ...described,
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

  /** What prom-client would write, piece by piece. */
  *texts(): Generator<string> {
    const { name, help, groups } = this.#options;
    yield `# HELP ${name} ${help.replace(/[\\\n]/g, escaped)}\n# TYPE ${name} gauge\n`;
    for (const [common, samples] of groups()) {
      if (samples.length === 0) continue;
      const start = `${name}{${labelsText(common).slice(1)}`;
      // Of samples with the same labels the last counts.
      const lines = new Map<string, string>();
      for (const [own, value] of samples) {
        const labels = labelsText(own);
        lines.set(labels, `${start}${labels}} ${value}\n`);
      }
      yield [...lines.values()].join("");
    }
  }
}

/** Small enough to die young: as one string a scrape of thousands of clusters would take a third of the heap. */
const partCharacters = 32 * 1024;

/** Lets wide gauges write their own text. For Prometheus' format, without default labels. */
export class WideRegistry extends Registry {
  override async metrics(): Promise<string> {
    return Buffer.concat(await this.parts()).toString();
  }

  /** The same text, outside of the heap. */
  async parts(): Promise<Buffer[]> {
    const parts: Buffer[] = [];
    let text = "";
    for (const [index, metric] of this.getMetricsAsArray().entries()) {
      if (index > 0) text += "\n";
      const texts =
        metric instanceof WideGauge ? metric.texts() : [await this.getSingleMetricAsString(metric.name), "\n"];
      for (const more of texts) {
        text += more;
        if (text.length < partCharacters) continue;
        parts.push(Buffer.from(text));
        text = "";
      }
    }
    return [...parts, Buffer.from(text)];
  }
}

const special = /[\\\n"]/g;
const escaped = (character: string) => (character === "\n" ? "\\n" : `\\${character}`);

/** Each with a comma before it. */
function labelsText(labels: Labels): string {
  let text = "";
  for (const name in labels) text += `,${name}="${labels[name]?.replace(special, escaped)}"`;
  return text;
}
