import { refersToKind } from "../api/common/api-group-and-kind-names.ts";
import { jetClusterResource } from "../api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import { jetClusterKind } from "../api/jetcluster/labels-annotations-and-names.ts";
import { jetJobKind, jetJobResource } from "../api/jetjob/labels-annotations-and-names.ts";
import { restoreSourceKinds } from "../jetcluster/core/model/archive/restore-request-annotation.ts";
import { type KubeObject, type Resource, resources } from "../kube/resource-types.ts";
import { actionDescriptions, jobActionDescriptions } from "../views/acceptance-prompts.ts";
import type { Session } from "./api-server-session.ts";
import { acceptedOptions, findSubcommands, parseArguments, splitTypeAndName } from "./arguments.ts";
import type { Command, Options } from "./command-definition.ts";
import type { Target } from "./connection/connection-flags.ts";
import { readClusterOrJetJob } from "./jetjob/fetch-jet-jobs.ts";
import { listHelperPods } from "./jetjob/list-helper-pods.ts";
import { listClusterPods, type Pod } from "./list-cluster-pods.ts";

/**
 * The candidates for shell completion, each with an optional description, and whether the shell should complete file
 * names.
 */
export interface Completion {
  readonly choices: readonly (string | readonly [word: string, description: string])[];
  readonly files?: true;
}

export interface CompletionSources {
  contexts(target: Target): readonly string[];
  /** @throws if the options do not select an API server */
  connect(target: Target): Session;
}

/**
 * Returns the candidates for the last word, based on the words before it. The API server is only queried for names. A
 * failure yields no candidates, because an error message would end up in the user's command line.
 */
export async function completeArguments(
  positionals: readonly string[],
  commands: readonly Command[],
  sources: CompletionSources,
): Promise<Completion> {
  const typed = positionals.at(-1) ?? "";
  const found = await findChoices(positionals.slice(0, -1), typed, commands, sources).catch(() => ({ choices: [] }));
  return { ...found, choices: found.choices.filter((choice) => choiceValue(choice).startsWith(typed)) };
}

/**
 * Formats the candidates for kubectl: one per line, with the description after a tab. The last line is a Cobra
 * directive: `:0` lets the shell complete file names, and `:4` does not.
 */
export function formatCompletion({ choices, files }: Completion): string {
  const lines = choices.map((choice) => (typeof choice === "string" ? choice : choice.join("\t")));
  return [...lines, files ? ":0" : ":4"].map((line) => `${line}\n`).join("");
}

const choiceValue = (choice: Completion["choices"][number]) => (typeof choice === "string" ? choice : choice[0]);

async function findChoices(
  before: readonly string[],
  typed: string,
  commands: readonly Command[],
  sources: CompletionSources,
): Promise<Completion> {
  const known = commands.find(({ name }) => name.split(" ").every((word) => before.includes(word)));
  const subcommands = known ? [] : before.flatMap((word) => findSubcommands(word, commands));
  if (subcommands.length > 0)
    return { choices: subcommands.map(({ name, description }) => [name.split(" ")[1] ?? "", description]) };
  const options = known ? acceptedOptions(known) : {};
  const pendingOption = optionAwaitingValue(before, options);
  // Drop a trailing option that still lacks its value, so that the rest can be parsed.
  const { optionValues, positionals } = parseLeniently(
    pendingOption === undefined ? before : before.slice(0, -1),
    commands,
  );
  const target = optionValues as Target;
  if (pendingOption === "output") return { choices: options[pendingOption]?.value?.split("|") ?? [] };
  if (pendingOption !== undefined) return { ...(await completeOptionValue(pendingOption, target, sources)) };
  if (typed.startsWith("-"))
    return { choices: Object.entries(options).map(([name, { description }]) => [`--${name}`, description]) };
  if (!known) return { choices: commandChoices(commands) };
  return completePositional(known, positionals, typed, sources, target);
}

function commandChoices(commands: readonly Command[]): Completion["choices"] {
  const choices = commands.map(({ name, description }) => {
    const [first = name, second] = name.split(" ");
    return [first, second === undefined ? description : `the ${first} commands`] as const;
  });
  return [...new Map(choices)];
}

function parseLeniently(before: readonly string[], commands: readonly Command[]) {
  // A missing positional argument is not an error during completion.
  const lenient = commands.map((command) => ({
    ...command,
    positionals: [{ name: "", required: false, many: true as const }],
  }));
  return parseArguments(before, lenient);
}

function optionAwaitingValue(before: readonly string[], options: Options): string | undefined {
  const last = before.at(-1) ?? "";
  return Object.entries(options).find(
    ([name, { type, short }]) => type === "string" && (last === `--${name}` || last === `-${short}`),
  )?.[0];
}

async function completeOptionValue(option: string, target: Target, sources: CompletionSources): Promise<Completion> {
  switch (option) {
    case "from":
      return { choices: restoreSourceKinds };
    case "context":
      return { choices: sources.contexts(target) };
    case "namespace":
    case "from-namespace":
    case "operator-namespace": {
      const { items } = await sources
        .connect(target)
        .client.list<JetCluster>(resources.namespaces, {}, completionTimeout);
      return { choices: items.map(({ metadata }) => metadata.name) };
    }
    default:
      return {
        choices: [],
        ...(["kubeconfig", "file", "filename", "bucket-of"].includes(option) && { files: true as const }),
      };
  }
}

/** A short timeout, because the user is waiting after pressing Tab. */
const completionTimeout = { timeoutMillis: 2_000 };

async function completePositional(
  { name, positionals: wanted, accepts }: Command,
  positionals: readonly string[],
  typed: string,
  sources: CompletionSources,
  target: Target,
): Promise<Completion> {
  const positional = wanted[positionals.length] ?? (wanted.at(-1)?.many ? wanted.at(-1) : undefined);
  // Listing backups requires starting a pod, which is too slow for completion.
  if (
    !positional ||
    positional.afterDashes ||
    ["ID", "LABEL", "JETJOB", "JOB", "STATEMENTS", "MAP"].includes(positional.name)
  )
    return { choices: [] };
  if (positional.name === "SHELL") return { choices: ["bash", "zsh"] };
  if (positional.name === "FILE") return { choices: [], files: true };
  if (positional.name === "ACTION") {
    const { type = "" } = splitTypeAndName(positionals[0] ?? "");
    return { choices: Object.entries(refersToKind(type, jetJobKind) ? jobActionDescriptions : actionDescriptions) };
  }
  const session = sources.connect(target);
  if (name === "logs" && positional.name === "POD") {
    const pods = await listLogPods(session, positionals[0] ?? "");
    return { choices: pods.map(({ metadata }) => metadata.name).filter((pod) => !positionals.includes(pod)) };
  }
  return completeName(session, typed, accepts);
}

async function completeName(session: Session, typed: string, accepts: Command["accepts"]): Promise<Completion> {
  const { type } = splitTypeAndName(typed);
  const listNames = async (resource: Resource) => {
    const { items } = await session.client.list<KubeObject>(
      resource,
      { namespace: session.namespace },
      completionTimeout,
    );
    return items.map(({ metadata }) => metadata.name);
  };
  const jobs = accepts.jetJobs ? await listNames(jetJobResource).catch(() => []) : [];
  if (type !== undefined && refersToKind(type, jetJobKind)) return { choices: jobs.map((job) => `${type}/${job}`) };
  if (accepts.jetJobs === "Only") return { choices: jobs };
  const prefix = type !== undefined && refersToKind(type, jetClusterKind) ? `${type}/` : "";
  const clusters = await listNames(jetClusterResource);
  // The name of a job is offered without its type only after the user has begun to type it.
  const bareJobs = typed === "" ? [] : jobs.filter((job) => !clusters.includes(job));
  const typedJobs = jobs.map((job) => `${jetJobKind.singular}/${job}`);
  return { choices: [...clusters.map((cluster) => prefix + cluster), ...typedJobs, ...bareJobs] };
}

async function listLogPods(session: Session, word: string): Promise<Pod[]> {
  const { cluster, job } = await readClusterOrJetJob(session, word);
  const pods = await listClusterPods(session, session.namespace, job ? job.spec.cluster : cluster.metadata.name);
  return job ? [...(await listHelperPods(session, job)), ...pods] : pods;
}
