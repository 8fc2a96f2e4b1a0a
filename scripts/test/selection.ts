import { type Suite, type Tier, testFiles, tierOf } from "./tiers.ts";

export type Part = "check" | "java" | Suite;

/** The parts of each npm script in the order in which they run, and the tiers that it takes its files from. */
export const tasks = {
  test: { parts: ["check", "unit", "sim", "e2e"], tiers: ["quick"] },
  "test:cluster": { parts: ["java", "sim", "integration", "e2e"], tiers: ["cluster"] },
  "test:full": { parts: ["check", "unit", "java", "sim", "integration", "e2e"], tiers: ["quick", "cluster", "full"] },
  "test:unit": { parts: ["unit"], tiers: ["quick"] },
  "test:sim": { parts: ["sim"], tiers: ["quick", "cluster"] },
  "test:integration": { parts: ["integration"], tiers: ["cluster"] },
  "test:e2e": { parts: ["e2e"], tiers: ["quick", "cluster"] },
} as const satisfies Record<string, { parts: readonly Part[]; tiers: readonly Tier[] }>;

export type Task = keyof typeof tasks;

export interface SelectedPart {
  readonly part: Part;
  /** Empty for `check` and `java`. */
  readonly files: readonly string[];
}

/**
 * Selects what to run from the arguments of a task. An argument is the name of a part, or the path of a test file or
 * folder. Files that are selected by path run whatever their tier. Without arguments, the whole task runs.
 * @throws Error for an argument that selects nothing.
 */
export function select(task: Task, argv: readonly string[]): SelectedPart[] {
  const { parts, tiers }: { parts: readonly Part[]; tiers: readonly Tier[] } = tasks[task];
  const all = parts.map((part) => ({ part, files: part === "check" || part === "java" ? [] : testFiles(part) }));
  const selectsSomething = (argument: string) =>
    all.some(({ part, files }) => part === argument || files.some((file) => isBelow(file, argument)));
  const unknown = argv.find((argument) => !selectsSomething(argument));
  if (unknown !== undefined) {
    throw new Error(`"${unknown}" is neither a part of ${task} (${parts.join(", ")}) nor one of its files or folders`);
  }
  return all.flatMap(({ part, files }) => {
    const whole = argv.length === 0 || argv.includes(part);
    const chosen = files.filter(
      (file) => (whole && tiers.includes(tierOf(file))) || argv.some((path) => isBelow(file, path)),
    );
    return whole || chosen.length > 0 ? [{ part, files: chosen }] : [];
  });
}

function isBelow(file: string, path: string): boolean {
  return `${file}/`.startsWith(`${path.replace(/^\.\/|\/$/g, "")}/`);
}
