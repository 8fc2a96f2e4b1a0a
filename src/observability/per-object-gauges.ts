import type { Registry } from "prom-client";
import { HighCardinalityGauge, type Sample } from "./high-cardinality-gauge.ts";

/** Defines one exported metric: its own labels, and how to compute its samples from the facts about one object. */
export interface GaugeDefinition<Facts> {
  readonly name: string;
  readonly help: string;
  readonly labels?: readonly string[];
  readonly samples: (facts: Facts) => readonly Sample[];
}

export interface PerObjectGauges<Facts> {
  /** Replaces the exported metrics of this object. */
  record(facts: Facts): void;
  /** Removes all series of a deleted object. */
  forget(namespace: string, name: string): void;
}

/**
 * Registers gauges that have series for each object of a kind. Each scrape is computed from the latest facts, so no
 * series of an earlier state or a deleted object remains.
 * @param commonLabels The facts that every series has as labels.
 */
export function createPerObjectGauges<
  Label extends string,
  Facts extends Readonly<Record<Label | "namespace" | "name", string>>,
>(
  registry: Registry,
  commonLabels: readonly Label[],
  definitions: readonly GaugeDefinition<Facts>[],
): PerObjectGauges<Facts> {
  const objects = new Map<string, { readonly common: Record<string, string>; readonly facts: Facts }>();
  for (const { name, help, labels = [], samples } of definitions) {
    new HighCardinalityGauge(registry, {
      name,
      help,
      labelNames: [...commonLabels, ...labels],
      *groups() {
        for (const { common, facts } of objects.values()) yield [common, samples(facts)];
      },
    });
  }
  return {
    record(facts) {
      const common = Object.fromEntries(commonLabels.map((label) => [label, facts[label]]));
      objects.set(`${facts.namespace}/${facts.name}`, { common, facts });
    },
    forget: (namespace, name) => void objects.delete(`${namespace}/${name}`),
  };
}

export const singleSample = (value: number | undefined): readonly Sample[] =>
  value === undefined ? [] : [[{}, value]];

/** Returns one sample for each value of the label: 1 for the chosen value and 0 for the others. */
export const oneHot = (label: string, values: readonly string[], chosen: string, more: Record<string, string> = {}) =>
  values.map((value): Sample => [{ ...more, [label]: value }, value === chosen ? 1 : 0]);

/** The `condition` metric of any kind, without the kind's prefix. */
export const conditionGauge: GaugeDefinition<{
  readonly conditions: readonly { readonly type: string; readonly status: string }[];
}> = {
  name: "condition",
  help: "Status conditions: 1 for the current status of each condition (True, False or Unknown) and 0 for the others.",
  labels: ["condition", "status"],
  samples: ({ conditions }) =>
    conditions.flatMap(({ type, status }) =>
      oneHot("status", ["True", "False", "Unknown"], status, { condition: type }),
    ),
};

/** The `blocked` metric of any kind, without the kind's prefix. */
export const blockedGauge: GaugeDefinition<{ readonly blockedBy: readonly string[] }> = {
  name: "blocked",
  help: "Has the value 1 for each check in status.blockedBy.",
  labels: ["check"],
  samples: ({ blockedBy }) => blockedBy.map((check) => [{ check }, 1]),
};
