import { stringify } from "yaml";
import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import { acceptedFinding, findingKinds } from "../../api/jetjob/findings.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { spec as specSchema } from "../../api/jetjob/spec.ts";
import type { Acceptances } from "../../jetjob/core/plan/checks/findings-accepted.ts";
import { fieldsWithPassword, plainPassword } from "../../jetjob/core/plan/checks/no-plain-password.ts";
import { printableText } from "../../terminal/escape-control-characters.ts";
import { listWarnings } from "../../views/jet-job-summaries.ts";
import { parseClusterName, parseDurationFlag } from "../arguments.ts";
import { defineCommand, type Invocation, type OptionValues } from "../command-definition.ts";
import type { Target } from "../connection/connection-flags.ts";
import { UsageError } from "../errors.ts";
import { objectTitle, readCluster } from "../fetch-clusters.ts";
import { requireClusterAccepts, requireNoTwin } from "../submit/check-cluster.ts";
import { parseGuarantee } from "../submit/convert-sql-script.ts";
import { followRollout, RolloutFailed } from "../submit/follow-rollout.ts";
import { previewOffline, previewOnServer } from "../submit/preview-submissions.ts";
import { readSubmissions, type Submission } from "../submit/read-submissions.ts";
import {
  countWarnings,
  describeState,
  describeUntestedUpgrade,
  newWarnings,
  withoutObstacles,
} from "../submit/summarize-rollout.ts";
import { uploadJar } from "../submit/upload-jar.ts";
import { checkWrite, writeJetJob } from "../submit/write-jet-job.ts";
import { formatJson } from "../terminal-output-formatting.ts";

const options = {
  name: { type: "string", value: "JETJOB", description: "name of the JetJob; default: from CREATE JOB or the file" },
  "job-name": {
    type: "string",
    value: "NAME",
    description: "name of a new JetJob's job in Hazelcast, if that differs",
  },
  class: { type: "string", value: "CLASS", description: "main class; default: from the JAR's manifest" },
  guarantee: {
    type: "string",
    value: "GUARANTEE",
    description: "ExactlyOnce, AtLeastOnce or None; default: unchanged, the file's, or ExactlyOnce for a stream",
  },
  "split-brain-protection": {
    type: "boolean",
    modes: ["false"],
    description: "run only on the majority side of a split; default: as above",
  },
  "accept-finding": {
    type: "string",
    multiple: true,
    value: "NAME[:STAGE]",
    description: "add a finding to spec.acceptFindings; may be repeated",
  },
  "deletion-policy": {
    type: "string",
    value: "POLICY",
    description: "Retain, Cancel or Orphan; default: unchanged, or Retain for a job with state",
  },
  secret: {
    type: "string",
    multiple: true,
    value: "VARIABLE=SECRET/KEY",
    description: "sets a variable of the SQL or of main from a Secret",
  },
  "allow-passwords": { type: "boolean", description: "store SQL or arguments that seem to contain a password" },
  "dry-run": {
    type: "boolean",
    modes: ["client", "server"],
    description: "only print the manifest; =server includes the existing JetJob",
  },
  "no-wait": { type: "boolean", description: "do not wait for the rollout" },
  timeout: { type: "string", value: "DURATION", description: "how long to wait for the rollout; default: 30m" },
  output: { type: "string", short: "o", value: "yaml|json", description: "print the JetJob in this format" },
} as const;

export const submit = defineCommand({
  name: "submit",
  description: "deploys a JAR or an SQL file as a JetJob, or upgrades it with its state",
  details: `Uploads a JAR to the cluster, creates or updates the JetJob, and waits until the job is stable.
FILE is a JAR, a .sql file, or - for SQL from standard input. The words after -- are passed to main.
Exits with code 1 if the revision is refused or rolled back.`,
  positionals: [
    { name: "CLUSTER", required: true },
    { name: "FILE", required: true },
    { name: "ARGUMENTS", required: false, many: true, afterDashes: true },
  ],
  options,
  examples: [
    "kubectl jet submit orders target/fraud-1.4.jar -- --threshold 0.9",
    "kubectl jet submit orders fraud.jar --accept-finding=RepeatedItems",
    "kubectl jet submit orders totals.sql",
    "kubectl jet submit orders totals.sql --secret PASSWORD=kafka-login/password",
    "kubectl jet submit orders totals.sql --dry-run -o yaml",
  ],
  accepts: {},
  async run(call) {
    const {
      positionals: [word = "", path = "", ...args],
      optionValues,
      terminal,
    } = call;
    const { name, class: mainClass, output, timeout = "30m" } = optionValues;
    if (output !== undefined && output !== "yaml" && output !== "json")
      throw new UsageError(`invalid --output "${output}": expected yaml or json`);
    const timeoutMillis = parseDurationFlag("timeout", timeout);
    const cluster = parseClusterName(word);
    const policy = parseDeletionPolicy(optionValues["deletion-policy"]);
    const jobName = parseJobName(optionValues["job-name"]);
    const config = parseJobConfig(optionValues);
    const pod = parseSecrets(optionValues.secret ?? []);
    const passwords = optionValues["allow-passwords"] ? "Allow" : "Refuse";
    const findings = parseFindings(optionValues["accept-finding"]);
    const target = optionValues as Target;
    const { submissions: read, notes } = await readSubmissions(
      { cluster, path, name, mainClass, args, passwords, sqlCommand: () => sqlCommand(call, cluster) },
      terminal,
    );
    const submissions = read.map((each) => ({
      ...each,
      spec: {
        ...each.spec,
        ...jobName,
        ...policy,
        ...pod,
        ...withPasswordAccepted(findings, each),
        ...(config && { config: { ...each.spec.config, ...config } }),
      },
    }));
    for (const note of notes) terminal.printError(`${printableText(note)}\n`);
    if (optionValues["dry-run"]) {
      const previews =
        optionValues["dry-run"] === "server"
          ? await previewOnServer(call.connect(), cluster, submissions)
          : submissions.map((each) => previewOffline(each, target.namespace));
      for (const note of previews.flatMap((each) => each.notes)) terminal.printError(`${printableText(note)}\n`);
      const manifests = previews.map(({ manifest }) => manifest);
      await terminal.print(formatObjects(manifests, output ?? "yaml"));
      return 0;
    }
    const jobs = await deploy(call, cluster, submissions, timeoutMillis);
    if (output) await terminal.print(formatObjects(jobs, output));
    return 0;
  },
});

function parseJobName(jobName: string | undefined): Pick<Submission["spec"], "jobName"> {
  if (jobName === undefined) return {};
  if (specSchema.shape.jobName.safeParse(jobName).success) return { jobName };
  throw new UsageError(`invalid --job-name "${jobName}": expected 1 to 200 characters, and no control character`);
}

function parseDeletionPolicy(given: string | undefined): Pick<Submission["spec"], "deletionPolicy"> {
  if (given === undefined) return {};
  const deletionPolicy = specSchema.shape.deletionPolicy.safeParse(given).data;
  if (!deletionPolicy) throw new UsageError(`invalid --deletion-policy "${given}": expected Cancel, Retain or Orphan`);
  return { deletionPolicy };
}

/** The error does not repeat the value, which may be a password that was passed by mistake. */
function parseSecrets(values: readonly string[]): Pick<Submission["spec"], "pod"> {
  if (values.length === 0) return {};
  const env = values.map((value) => {
    const [, name, secret, key] = /^([^=]+)=([^/]+)\/(.+)$/.exec(value) ?? [];
    return { name, valueFrom: { secretKeyRef: { name: secret, key } } };
  });
  const pod = specSchema.shape.pod.safeParse({ env }).data;
  if (pod && new Set(env.map(({ name }) => name)).size === env.length) return { pod };
  throw new UsageError(
    "invalid --secret: expected VARIABLE=SECRET/KEY, such as PASSWORD=kafka-login/password, and each variable only once",
  );
}

function parseFindings(given: readonly string[] = []): Pick<Submission["spec"], "acceptFindings"> {
  const invalid = given.find((name) => !acceptedFinding.safeParse(name).success);
  if (invalid !== undefined) {
    const expected = `NAME or NAME:STAGE, where NAME is one of ${findingKinds.join(", ")}`;
    throw new UsageError(`invalid --accept-finding "${invalid}": expected ${expected}`);
  }
  return given.length > 0 ? { acceptFindings: [...new Set(given)] } : {};
}

/** A password has got this far only with `--allow-passwords`, and the operator would otherwise ask about it again. */
function withPasswordAccepted(findings: Acceptances, { spec }: Submission): Acceptances {
  if (fieldsWithPassword(spec).length === 0) return findings;
  return { acceptFindings: [...new Set([...(findings.acceptFindings ?? []), plainPassword])] };
}

function sqlCommand(call: Invocation<typeof options>, cluster: string): string {
  try {
    const session = call.connect();
    return session.plugin(`sql ${cluster} -n ${session.namespace}`);
  } catch (error) {
    // A dry run needs no kubeconfig.
    if (!(error instanceof UsageError)) throw error;
    return `kubectl jet sql ${cluster} -n ${(call.optionValues as Target).namespace ?? "NAMESPACE"}`;
  }
}

function parseJobConfig(flags: OptionValues<typeof options>): Submission["spec"]["config"] {
  const { guarantee, "split-brain-protection": protection } = flags;
  if (guarantee === undefined && protection === undefined) return undefined;
  const processingGuarantee = guarantee && parseGuarantee(guarantee.replace(/[-_]/g, ""));
  if (guarantee && !processingGuarantee)
    throw new UsageError(`invalid --guarantee "${guarantee}": expected ExactlyOnce, AtLeastOnce or None`);
  return {
    ...(processingGuarantee && { processingGuarantee }),
    ...(protection && { splitBrainProtection: protection === true }),
  };
}

/** Checks all jobs of a file first, and then rolls them out in their order until one fails. */
async function deploy(
  call: Invocation<typeof options>,
  clusterName: string,
  submissions: readonly Submission[],
  timeoutMillis: number,
) {
  const { terminal, optionValues, now } = call;
  const session = call.connect();
  const cluster = await readCluster(session, clusterName);
  for (const submission of submissions) {
    requireClusterAccepts(session, cluster, submission);
    requireNoTwin(cluster, submission, (await checkWrite(session, submission)).job);
  }
  const report = optionValues.output ? terminal.printError : terminal.print;
  const jobs: JetJob[] = [];
  for (const submission of submissions) {
    const { name, jar } = submission;
    if (jar) await uploadJar(session, terminal, { cluster, jetJob: name, jar });
    const warnings = await countWarnings(session, name);
    const written = await writeJetJob(session, submission, now);
    if (written.note) terminal.printError(`${written.note}\n`);
    await report(`${objectTitle(written.job)} ${written.action}\n`);
    if (optionValues["no-wait"]) {
      jobs.push(written.job);
      continue;
    }
    const rollout = followRollout(session, written, terminal, timeoutMillis);
    for (const warning of await warningsOfRollout(rollout, () => newWarnings(session, name, warnings)))
      terminal.printError(`${printableText(warning)}\n`);
    const result = await rollout;
    const summary = [describeUntestedUpgrade(written.job, result), describeState(written.job, result)];
    for (const line of [findCondition(result, "Ready")?.message, ...summary])
      if (line !== undefined) await report(`${printableText(line)}\n`);
    jobs.push(result);
  }
  return jobs;
}

async function warningsOfRollout(rollout: Promise<JetJob>, readEvents: () => Promise<string[]>): Promise<string[]> {
  const outcome = await rollout.then(listWarnings, (error: unknown) => (error instanceof RolloutFailed ? error : []));
  const events = await readEvents();
  if (outcome instanceof RolloutFailed) return withoutObstacles(events, outcome.job);
  return [...new Set([...events, ...outcome.map((text) => `Warning: ${text}`)])];
}

function formatObjects(objects: readonly object[], format: "yaml" | "json"): string {
  if (format === "json")
    return formatJson(objects.length === 1 ? objects[0] : { apiVersion: "v1", kind: "List", items: objects });
  // kubectl reads YAML 1.1, in which an unquoted argument such as `on` is not text.
  return objects.map((object) => stringify(object, { version: "1.1", lineWidth: 0 })).join("---\n");
}
