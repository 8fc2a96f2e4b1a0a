import { controlPlane } from "./control-plane.ts";
import { enterNamespaces, nodeProcesses } from "./holder.ts";
import { nodeComponents, provisioner } from "./node.ts";
import { type NodePlan, nodePlans } from "./paths.ts";
import { PermanentFailure, until } from "./run.ts";

/** Returns the names of a node's components. The first node also runs the control plane. */
export function componentNames(node: NodePlan): string[] {
  const own = Object.keys(nodeComponents);
  return node.index === 1 ? [...Object.keys(controlPlane), "provisioner", ...own] : own;
}

/**
 * Starts the named components that are not running yet, in the node's namespaces.
 * @throws Error if the node has no holder process
 */
export function startComponents(node: NodePlan, names: readonly string[]): void {
  const processes = nodeProcesses(node);
  const holder = processes.running("holder");
  if (!holder) throw new Error(`${node.name} has no holder process`);
  for (const name of names) {
    if (!processes.running(name)) processes.start(name, enterNamespaces(holder, ...commandLine(node, name)));
  }
}

function commandLine(node: NodePlan, name: string): string[] {
  if (name === "provisioner") return provisioner();
  const command = controlPlane[name]?.() ?? nodeComponents[name]?.(node);
  if (!command) throw new Error(`there is no component "${name}"`);
  return command;
}

/** Stops a component and starts it again, as after a crash or an upgrade. */
export async function restartComponent(name: string, node: NodePlan = nodePlans[0]): Promise<void> {
  await nodeProcesses(node).stop(name);
  startComponents(node, [name]);
}

export interface ComponentWait {
  /** Describes what is awaited, for error and progress messages. */
  readonly what: string;
  readonly node: NodePlan;
  /** The wait fails immediately if one of these components exits. */
  readonly components: readonly string[];
  readonly progress: (line: string) => void;
}

const waitTimeoutMillis = 300_000;

/**
 * Polls until `probe` returns a value.
 * @throws Error with the end of the log of a component that exited in the meantime
 */
export async function waitFor<T>(waiting: ComponentWait, probe: () => Promise<T | undefined>): Promise<T> {
  const { what, node, components, progress } = waiting;
  const processes = nodeProcesses(node);
  const ticker = setInterval(() => progress(`still waiting for ${what}`), 10_000);
  try {
    return await until(
      what,
      async () => {
        const ended = components.find((name) => !processes.running(name));
        if (ended) throw new PermanentFailure(`${what}: ${ended} ended:\n${processes.terminationMessage(ended)}`);
        return probe();
      },
      { timeoutMillis: waitTimeoutMillis, everyMillis: 100 },
    );
  } finally {
    clearInterval(ticker);
  }
}
