import { parseArgs } from "node:util";
import {
  environmentName,
  type ListenAddress,
  type OptionName,
  type OptionValues,
  options,
  type Peer,
} from "./config/operator-flag-definitions.ts";
import { deepFreeze } from "./lib/deep-freeze.ts";

/** The operator's startup configuration, validated once and then frozen. Durations are in milliseconds. */
export interface Config {
  /** Sorted and without duplicates. An empty list means all namespaces. */
  readonly watchNamespaces: readonly string[];
  /** When undefined, the operator uses its pod's service account. */
  readonly kubeconfig: string | undefined;
  /**
   * The operator's own pod. Its name is the operator's identity in leader election. The members' NetworkPolicies allow
   * traffic from pods with its namespace and labels.
   */
  readonly pod: {
    readonly name: string;
    readonly namespace: string;
    readonly labels: Readonly<Record<string, string>>;
  };
  /** The NetworkPolicy peers that may reach the engines' metrics port. */
  readonly metricsClients: readonly Peer[];
  readonly leaderElection: {
    readonly name: string;
    readonly namespace: string;
    readonly leaseDurationMillis: number;
    readonly renewDeadlineMillis: number;
    readonly retryPeriodMillis: number;
  };
  readonly metrics: ListenAddress;
  readonly health: ListenAddress;
  readonly log: { readonly level: "error" | "warn" | "info" | "debug"; readonly format: "json" | "text" };
  readonly workers: number;
  /** The repositories of the engine images, without a tag. */
  readonly engineImages: {
    readonly platform: string;
    readonly platformEnterprise: string;
    readonly jet: string;
    readonly jetEnterprise: string;
  };
  /**
   * The operator's own image, if the installation sets it. There is no default, because anyone could register an
   * unclaimed image name.
   */
  readonly archiveImage: string | undefined;
  readonly archiveImagePullPolicy: "Always" | "IfNotPresent" | "Never";
}

/**
 * An invalid configuration. Each problem names the flag or environment variable, its value and the valid values.
 * Retrying with the same settings cannot succeed.
 */
export class ConfigError extends Error {
  readonly problems: readonly string[];

  constructor(problems: readonly string[]) {
    super(problems.join("\n"));
    this.name = "ConfigError";
    this.problems = problems;
  }
}

/**
 * Reads and validates the configuration from flags and environment variables.
 * @param argv the arguments after the program name.
 * @throws ConfigError with every problem found, not only the first.
 */
export function loadConfig(argv: readonly string[], environment: Readonly<Record<string, string | undefined>>): Config {
  const flags = parseFlags(argv);
  const problems: string[] = [];
  const values: Record<string, unknown> = {};
  for (const name of optionNames()) {
    const read = readOption(name, flags[name], environment[environmentName(name)]);
    if ("problem" in read) problems.push(read.problem);
    else values[name] = read.value;
  }
  if (problems.length > 0) throw new ConfigError(problems);
  const config = buildConfig(values as OptionValues);
  const violations = checkOptionConstraints(config);
  if (violations.length > 0) throw new ConfigError(violations);
  return deepFreeze(config);
}

/** Returns the `--help` text, which lists every option with its environment variable, default and valid values. */
export function usage(): string {
  const lines = optionNames().map((name) => {
    const { about, accepts, fallback } = options[name];
    const defaultText = fallback === undefined ? "required" : `default ${fallback === "" ? "empty" : fallback}`;
    return `  --${name}  (${environmentName(name)})\n      ${about}; ${accepts}; ${defaultText}`;
  });
  return `Usage: jet-operator [--option=value …]\n       jet-operator --help | --version\n\n${lines.join("\n")}\n`;
}

function optionNames(): OptionName[] {
  return Object.keys(options) as OptionName[];
}

function parseFlags(argv: readonly string[]): Partial<Record<string, string>> {
  const known = Object.fromEntries(optionNames().map((name) => [name, { type: "string", multiple: true } as const]));
  const { tokens } = parseArgs({
    args: [...argv],
    options: known,
    strict: false,
    allowPositionals: true,
    tokens: true,
  });
  const problems: string[] = [];
  const flags: Partial<Record<string, string>> = {};
  for (const token of tokens) {
    if (token.kind === "option-terminator") continue;
    if (token.kind === "positional") problems.push(`unexpected argument "${token.value}"; use the form --option=value`);
    else if (!(token.name in known)) problems.push(unknownFlagMessage(token.rawName));
    else if (token.value === undefined) problems.push(`flag --${token.name} needs a value; use --${token.name}=…`);
    else if (flags[token.name] !== undefined) problems.push(`flag --${token.name} may only be given once`);
    else flags[token.name] = token.value;
  }
  if (problems.length > 0) throw new ConfigError(problems);
  return flags;
}

function unknownFlagMessage(rawName: string): string {
  return `unknown flag ${rawName}; valid flags: ${optionNames()
    .map((name) => `--${name}`)
    .join(", ")}`;
}

function readOption(
  name: OptionName,
  flag: string | undefined,
  variable: string | undefined,
): { value: unknown } | { problem: string } {
  const { accepts, fallback, schema } = options[name];
  const text = flag ?? variable ?? fallback;
  if (text === undefined) {
    return { problem: `--${name} or ${environmentName(name)} is required; expected ${accepts}` };
  }
  const parsed = schema.safeParse(text);
  if (parsed.success) return { value: parsed.data };
  const source = flag === undefined ? environmentName(name) : `--${name}`;
  return { problem: `invalid ${source} "${text.slice(0, 200)}": expected ${accepts}` };
}

function buildConfig(values: OptionValues): Config {
  return {
    watchNamespaces: values["watch-namespaces"],
    kubeconfig: values.kubeconfig,
    pod: { name: values["pod-name"], namespace: values["pod-namespace"], labels: values["pod-labels"] },
    metricsClients: values["metrics-clients"],
    leaderElection: {
      name: values["leader-election-name"],
      namespace: values["leader-election-namespace"] ?? values["pod-namespace"],
      leaseDurationMillis: values["leader-election-lease-duration"],
      renewDeadlineMillis: values["leader-election-renew-deadline"],
      retryPeriodMillis: values["leader-election-retry-period"],
    },
    metrics: values["metrics-bind-address"],
    health: values["health-bind-address"],
    log: { level: values["log-level"], format: values["log-format"] },
    workers: values.workers,
    engineImages: {
      platform: values["hazelcast-image"],
      platformEnterprise: values["hazelcast-enterprise-image"],
      jet: values["hazelcast-jet-image"],
      jetEnterprise: values["hazelcast-jet-enterprise-image"],
    },
    archiveImage: values["archive-image"],
    archiveImagePullPolicy: values["archive-image-pull-policy"],
  };
}

/**
 * Checks the constraints between options. As in client-go's leader election, the leader must stop before another
 * replica may take over, and must have time for more than one renewal attempt.
 */
function checkOptionConstraints({ leaderElection, metrics, health }: Config): string[] {
  const { leaseDurationMillis, renewDeadlineMillis, retryPeriodMillis } = leaderElection;
  const problems: string[] = [];
  // A Lease stores its duration in whole seconds, with a minimum of one.
  if (leaseDurationMillis < 1_000 || leaseDurationMillis % 1_000 !== 0) {
    problems.push(`--leader-election-lease-duration ${leaseDurationMillis} ms: must be a whole number of seconds`);
  }
  if (renewDeadlineMillis >= leaseDurationMillis) {
    problems.push(
      `--leader-election-renew-deadline ${renewDeadlineMillis} ms: must be less than the lease duration (${leaseDurationMillis} ms)`,
    );
  }
  if (retryPeriodMillis * 2 > renewDeadlineMillis) {
    problems.push(
      `--leader-election-retry-period ${retryPeriodMillis} ms: must be at most half of the renew deadline (${renewDeadlineMillis} ms)`,
    );
  }
  if (metrics.port !== 0 && metrics.port === health.port) {
    problems.push(`--health-bind-address port ${health.port}: must differ from the port of --metrics-bind-address`);
  }
  return problems;
}
