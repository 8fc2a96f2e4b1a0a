import type { JetCluster } from "../api/jet-cluster.ts";
import { annotation } from "../api/names.ts";
import { type Forecast, forecast } from "../core/forecast/forecast.ts";
import { presentOf } from "../core/forecast/present.ts";
import { printableText } from "../terminal/printable.ts";
import { namespacedName } from "./clusters.ts";
import { defineCommand } from "./command.ts";
import { Refused, UsageError } from "./errors.ts";
import { obstacleText, withOptions } from "./obstacle-text.ts";
import { type Obstacle, obstaclesOf } from "./obstacles.ts";
import { editedBy } from "./plan/edited.ts";
import { type Manifest, readManifest } from "./plan/manifest.ts";
import { objectsOf, operatorsPart } from "./plan/objects.ts";
import { stepsText } from "./plan/text.ts";
import type { Session } from "./session.ts";
import { jsonText, painted, type Terminal } from "./terminal.ts";

export const plan = defineCommand({
  name: "plan",
  about: "what an edited manifest would do, before you apply it",
  details: `The steps of the operator in their order if nothing fails: members that leave or are replaced, jobs that are suspended or restart,
when clients are kept out; or what stands in the way. The API server checks the manifest as kubectl apply would, and writes nothing.
Objects of other kinds in the file are passed over. Ends with 3 when something stands in the way.`,
  words: [],
  options: {
    filename: {
      type: "string",
      short: "f",
      value: "FILE",
      about: "file with the manifest of one JetCluster; - reads standard input",
    },
  },
  examples: [
    "kubectl jet plan -f orders.yaml",
    "kubectl get jetcluster orders -o yaml | sed 's/replicas: 3/replicas: 5/' | kubectl jet plan -f -",
  ],
  takes: { json: true },
  async run(call) {
    const { terminal, json, now } = call;
    const file = call.given.filename;
    if (file === undefined)
      throw new UsageError("plan: -f is missing; -f FILE is accepted, and -f - for standard input");
    const manifest = await readManifest(file, terminal);
    const session = call.connect();
    const { live, cluster } = await editedBy(
      session.client,
      namespaceOf(manifest, file, session, call.given),
      manifest,
    );
    if (live?.metadata.deletionTimestamp !== undefined)
      throw new Refused(`${namespacedName(live)} is being deleted: no edit changes that`);
    const objects = await objectsOf(session.client, cluster);
    const found = forecast(presentOf(cluster, objects, operatorsPart(live, objects), now));
    const told = { live, cluster, found, ...obstacles(session, { live, cluster, found }) };
    await terminal.print(json ? jsonText(factsOf(told)) : planText(terminal, told, now));
    return found.ends === "Done" && found.waits.length === 0 ? 0 : 3;
  },
});

/**
 * Resolves the namespace as kubectl does: the manifest's namespace takes precedence, and --namespace must match it.
 * @throws UsageError
 */
function namespaceOf({ metadata }: Manifest, file: string, session: Session, given: object) {
  const { namespace = session.namespace } = metadata;
  const { namespace: asked }: { readonly namespace?: string } = given;
  if (asked === undefined || asked === namespace) return namespace;
  throw new UsageError(`${file}: metadata.namespace is "${namespace}"; "${asked}" is accepted, as --namespace says`);
}

interface Told {
  readonly live: JetCluster | undefined;
  readonly cluster: JetCluster;
  readonly found: Forecast;
}

interface Obstacles {
  /** Obstacles of the cluster in its current state. */
  readonly present: readonly Obstacle[];
  /** Obstacles of the planned change: what the user must do while it runs, and what stops it. */
  readonly ahead: readonly Obstacle[];
}

function obstacles(session: Session, { live, cluster, found }: Told): Obstacles {
  const { generation = 0 } = cluster.metadata;
  const status = { observedGeneration: generation, blockedBy: [...found.waits, ...found.obstacles] };
  const ahead = obstaclesOf({ ...cluster, status }).map(({ since: _, ...obstacle }) =>
    withOptions(session, cluster, obstacle),
  );
  return {
    present: live ? obstaclesOf(live).map((obstacle) => withOptions(session, live, obstacle)) : [],
    ahead: ahead.map((obstacle) => onceApplied(session, cluster, obstacle)),
  };
}

/**
 * Adapts an obstacle's commands to an edit that is not applied yet. There is nothing to patch yet, and an acceptance
 * annotation set in advance would apply to whichever edit comes first. The plugin's accept command is shown instead,
 * because it only accepts what the operator has requested.
 */
function onceApplied(session: Session, { metadata }: JetCluster, obstacle: Obstacle): Obstacle {
  const { command, otherCommands: _, remedy, ...said } = obstacle;
  const accepts = new RegExp(`kubectl (?:(?!kubectl )[^;])* ${annotation.accept}=${metadata.uid}/\\d+/([a-z-]+)`, "g");
  const accept = (_: string, action: string) =>
    session.plugin(`accept ${metadata.name} ${action} -n ${metadata.namespace}`);
  const later = command?.replace(accepts, accept);
  return {
    ...said,
    ...(remedy !== undefined && { remedy: remedy.replace(accepts, accept) }),
    ...(later !== undefined && !later.includes(" jetcluster ") && { command: later }),
  };
}

/** Builds the output for `-o json`. */
function factsOf({ live, cluster, found, present, ahead }: Told & Obstacles) {
  const { namespace, name } = cluster.metadata;
  const steps = found.steps.map(({ window, ...step }) => ({
    ...step,
    ...(window && { window: { ...window, opensAt: new Date(window.opensAt).toISOString() } }),
  }));
  const { ends, notKnown } = found;
  return { namespace, name, exists: live !== undefined, present, ends, steps, obstacles: ahead, notKnown };
}

function planText(terminal: Terminal, { live, cluster, found, present, ahead }: Told & Obstacles, now: number): string {
  const title = namespacedName(cluster);
  const waiting = present.map(
    ({ check, observed }) =>
      `${title}: waits at present: ${painted(terminal, "yellow", check)}: ${printableText(observed)}\n`,
  );
  return [
    ...waiting,
    `${title}: ${headOf(live, found)}\n`,
    stepsText(terminal, found),
    ...ahead.map((obstacle) => obstacleText(terminal, cluster, obstacle, now)),
  ].join("");
}

function headOf(live: JetCluster | undefined, { steps, ends }: Forecast): string {
  if (ends === "NeverBegins") return "the change never begins: none of its maintenance windows ever opens";
  if (!live) return "does not exist yet, and would be created";
  if (steps.length > 0) return "the operator would do this if nothing fails";
  return ends === "Done" ? "nothing to do: members and jobs stay as they are" : "the change does not begin";
}
