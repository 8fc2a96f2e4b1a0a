/** The faults of the comparison. This file is pure. */

import { type Cut, cutsBetween, resetsBetween } from "../cluster/network-split.ts";

/** The addresses of the pods. The victim is the second oldest member, which takes over when the master leaves. */
export interface Layout {
  readonly master: string;
  readonly victim: string;
  readonly younger: readonly string[];
  readonly victimClients: string;
  readonly otherClients: string;
}

export const networkFaults = {
  isolated: ({ victim, master, younger, victimClients, otherClients }) =>
    cutsBetween([[victim], [master, ...younger, victimClients, otherClients]]),
  "isolated-with-clients": ({ victim, master, younger, victimClients, otherClients }) =>
    cutsBetween([
      [victim, victimClients],
      [master, ...younger, otherClients],
    ]),
  "all-isolated": ({ victim, master, younger }) => cutsBetween([master, victim, ...younger].map((each) => [each])),
  "link-one-way": ({ victim, younger }) => [{ from: [victim], to: younger.slice(0, 1) }],
  "link-both-ways": ({ victim, younger }) => cutsBetween([[victim], younger.slice(0, 1)]),
  "isolated-with-resets": ({ victim, master, younger }) =>
    cutsBetween([[victim], [master, ...younger]]).map((cut) => ({ ...cut, resets: "open" })),
  rejected: ({ victim, master, younger }) => resetsBetween([[victim], [master, ...younger]]),
  "master-rejected": ({ victim, master, younger }) => resetsBetween([[master], [victim, ...younger]]),
  "link-rejected": ({ victim, younger }) => resetsBetween([[victim], younger.slice(0, 1)]),
} satisfies Record<string, (layout: Layout) => Cut[]>;

export type Fault = keyof typeof networkFaults | "frozen";
export const faults = [...Object.keys(networkFaults), "frozen"] as Fault[];

export interface Case {
  readonly fault: Fault;
  readonly seconds: number;
}

export const caseName = ({ fault, seconds }: Case) => `${fault}:${seconds}`;

/** One is shorter than the engine's heartbeat timeout of 60 s, and one is longer. */
const durations = [25, 80];
/** The plain engine removes a member within a second of refused connections. */
const briefCases = faults.filter((fault) => fault.endsWith("rejected")).map((fault) => ({ fault, seconds: 3 }));
export const allCases: readonly Case[] = [
  ...briefCases,
  ...durations.flatMap((seconds) => faults.map((fault) => ({ fault, seconds }))),
];

/** Each selector is a fault, a duration, or both as in `frozen:25`. */
export function selectCases(selectors: string): Case[] {
  return selectors.split(",").flatMap((selector) => {
    const found = allCases.filter((each) => [each.fault, String(each.seconds), caseName(each)].includes(selector));
    if (found.length > 0) return found;
    throw new RangeError(
      `--cases "${selector}": expected one of ${[...faults, 3, ...durations].join(", ")}, or FAULT:SECONDS`,
    );
  });
}
