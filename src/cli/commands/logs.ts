import type { LogQuery } from "../../kube/client/pod-logs.ts";
import { ApiError, TransportError } from "../../kube/errors.ts";
import { withoutColorCodes } from "../../lib/strip-ansi-colors.ts";
import { printableLine, printableText } from "../../terminal/escape-control-characters.ts";
import type { Session } from "../api-server-session.ts";
import { parseIntegerFlag } from "../arguments.ts";
import { defineCommand } from "../command-definition.ts";
import { Refused, UsageError } from "../errors.ts";
import { namespacedName, readCluster } from "../fetch-clusters.ts";
import { listClusterPods, mainContainer, type Pod } from "../list-cluster-pods.ts";
import { colorize, type Terminal } from "../terminal-output-formatting.ts";

const defaultTail = 100;

export const logs = defineCommand({
  name: "logs",
  description: "prints the logs of all members, merged in time order",
  details: "Includes the pods that save or restore an archive. Name pods to see only their logs.",
  positionals: [
    { name: "NAME", required: true },
    { name: "POD", required: false, many: true },
  ],
  options: {
    follow: { type: "boolean", short: "f", description: "stream new log lines" },
    tail: { type: "string", value: "N", description: `number of recent lines per pod; default: ${defaultTail}` },
    since: { type: "string", value: "TIME", description: "only lines newer than a duration, such as 30s, 10m or 2h" },
    previous: { type: "boolean", short: "p", description: "show the previous logs of restarted containers" },
  },
  examples: ["kubectl jet logs orders", "kubectl jet logs orders orders-1 --since=10m", "kubectl jet logs orders -f"],
  accepts: {},
  async run(call) {
    const [name = "", ...wanted] = call.positionals;
    const { follow, previous, tail, since } = call.optionValues;
    if (follow && previous) throw new UsageError("--follow and --previous cannot be used together");
    const query: LogQuery = {
      timestamps: true,
      tailLines: tail === undefined ? defaultTail : parseIntegerFlag("tail", tail, 0, 1_000_000),
      sinceSeconds: since === undefined ? undefined : parseSinceSeconds(since),
      previous,
    };
    const session = call.connect();
    const cluster = await readCluster(session, name);
    const pods = selectPods(
      await listClusterPods(session, session.namespace, cluster.metadata.name),
      wanted,
      namespacedName(cluster),
    );
    return follow ? followAll(session, pods, query, call.terminal) : printAll(session, pods, query, call.terminal);
  },
});

function selectPods(pods: readonly Pod[], wanted: readonly string[], title: string): readonly Pod[] {
  const names = pods.map(({ metadata }) => metadata.name);
  const unknown = wanted.find((each) => !names.includes(each));
  if (unknown !== undefined)
    throw new Refused(`${title} has no pod "${unknown}"; available pods: ${names.join(", ") || "none"}`);
  if (pods.length === 0) throw new Refused(`${title} has no pods`);
  return wanted.length === 0 ? pods : pods.filter(({ metadata }) => wanted.includes(metadata.name));
}

/** @throws UsageError */
function parseSinceSeconds(text: string): number {
  const [, number = "", unit = ""] = /^([1-9]\d{0,6})([smh])$/.exec(text) ?? [];
  const factor = { s: 1, m: 60, h: 3_600 }[unit];
  if (factor === undefined) throw new UsageError(`invalid --since "${text}": expected a time like 30s, 10m or 2h`);
  return Number(number) * factor;
}

interface LogLine {
  readonly pod: string;
  /** Milliseconds since the epoch. */
  readonly time: number;
  readonly text: string;
}

/** Reads the logs of all pods concurrently. A log that cannot be read is reported and does not block the others. */
async function readEach(terminal: Terminal, pods: readonly Pod[], read: (pod: Pod) => Promise<void>): Promise<number> {
  const results = await Promise.all(
    pods.map(async (pod) => {
      try {
        await read(pod);
        return true;
      } catch (error) {
        if (!(error instanceof ApiError || error instanceof TransportError)) throw error;
        const errorMessage = error instanceof ApiError ? error.serverMessage : error.message;
        terminal.printError(`${pod.metadata.name}: ${printableText(errorMessage)}\n`);
        return false;
      }
    }),
  );
  return results.includes(true) ? 0 : 1;
}

async function printAll(session: Session, pods: readonly Pod[], query: LogQuery, terminal: Terminal): Promise<number> {
  const lines: LogLine[] = [];
  const code = await readEach(terminal, pods, async (pod) => {
    for await (const line of readLogLines(session, pod, query)) lines.push(line);
  });
  const inOrder = lines.sort((a, b) => a.time - b.time);
  await terminal.print(inOrder.map((line) => formatLogLine(terminal, line, pods)).join(""));
  return code;
}

async function followAll(session: Session, pods: readonly Pod[], query: LogQuery, terminal: Terminal): Promise<number> {
  return readEach(terminal, pods, async (pod) => {
    for await (const line of readLogLines(session, pod, { ...query, follow: true })) {
      await terminal.print(formatLogLine(terminal, line, pods));
    }
  });
}

/** This signal never fires. A followed log ends when its container or this program exits. */
const neverAborted = new AbortController().signal;

async function* readLogLines({ logs: all }: Session, pod: Pod, query: LogQuery): AsyncGenerator<LogLine> {
  const { namespace = "", name } = pod.metadata;
  for await (const line of all.lines({ namespace, name }, { ...query, container: mainContainer(pod) }, neverAborted)) {
    const space = line.indexOf(" ");
    yield { pod: name, time: Date.parse(line.slice(0, space)) || 0, text: line.slice(space + 1) };
  }
}

function formatLogLine(terminal: Terminal, { pod, text }: LogLine, pods: readonly Pod[]): string {
  const width = Math.max(...pods.map(({ metadata }) => metadata.name.length));
  const prefix = pods.length === 1 ? "" : `${colorize(terminal, "dim", pod.padEnd(width))} `;
  return `${prefix}${printableLine(withoutColorCodes(text))}\n`;
}
