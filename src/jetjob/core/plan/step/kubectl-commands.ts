/** Builds the remedies whose commands a JetJob's status suggests. */

import { inspect, type Remedy } from "../../../../api/common/obstacle.ts";
import { annotation, asUserEdit, replacesProgram } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../../../api/jetjob/jet-job.ts";
import { namedSnapshot } from "../../../../api/jetjob/snapshot-request.ts";
import { type StartFrom, startFromPatch } from "../../../../api/jetjob/start-from.ts";
import { withAcceptance } from "../../model/requested-revision.ts";

/** A merge patch of the JetJob's spec, in which null removes a field. */
interface SpecPatch {
  readonly startFrom?: StartFrom | null | undefined;
  readonly [field: string]: unknown;
}

/** @param before The commands that must succeed before the patch. */
export function patchSpec(jetJob: JetJob, action: string, spec: SpecPatch, before: readonly string[] = []): Remedy {
  const command = [...before, patchJobCommand(jetJob, spec)].join(" && ");
  return { action, command, ...(spec.startFrom && { manifest: manifestLine(spec.startFrom) }) };
}

/** Stage names are the user's text, so they are quoted. */
export function patchJobCommand({ metadata: { namespace, name } }: JetJob, spec: SpecPatch): string {
  const fields = { ...spec, ...(spec.startFrom && { startFrom: startFromPatch(spec.startFrom) }) };
  const patch = JSON.stringify({ spec: fields }).replaceAll("'", String.raw`'\''`);
  const manager = replacesProgram(Object.keys(spec)) ? "" : ` ${asUserEdit}`;
  return `kubectl patch jetjob -n ${namespace} ${name} --type=merge${manager} --patch='${patch}'`;
}

/** Applying a manifest with an older value would merge two forms, which the API server rejects. */
function manifestLine(startFrom: StartFrom): string {
  const fields = Object.entries(startFrom);
  return `startFrom: {${fields.map(([key, value]) => `${key}: ${JSON.stringify(value)}`).join(", ")}}`;
}

export function startWithoutState(jetJob: JetJob, action: string, revision: number): Remedy {
  return patchSpec(jetJob, action, { startFrom: { empty: true, token: `revision-${revision}` } });
}

/** A start from a named snapshot is not compared with the old revision. The suspension keeps output from being repeated. */
export function forceUpgrade(jetJob: JetJob, action: string, revision: number): Remedy {
  const { namespace, name } = jetJob.metadata;
  const label = `before-${revision}`;
  const startFrom = { snapshot: namedSnapshot(name, label), token: label };
  return patchSpec(jetJob, action, { suspend: false, startFrom }, [
    `kubectl jet stop -n ${namespace} jetjob/${name} --wait`,
    `kubectl jet snapshot -n ${namespace} jetjob/${name} ${label}`,
  ]);
}

export function acceptRisk(jetJob: JetJob, action: string, value: string): Remedy {
  const { namespace, name } = jetJob.metadata;
  const accepts = withAcceptance(jetJob, value);
  const command = `kubectl annotate jetjob -n ${namespace} ${name} --overwrite ${asUserEdit} ${annotation.accept}=${accepts}`;
  return { action, command, accepts };
}

export function acceptFinding(jetJob: JetJob, action: string, name: string): Remedy {
  return patchSpec(jetJob, action, { acceptFindings: [...(jetJob.spec.acceptFindings ?? []), name] });
}

export function jobLogsCommand({ metadata: { namespace, name } }: JetJob): string {
  return `kubectl jet logs -n ${namespace} jetjob/${name}`;
}

export function readJobLog(jetJob: JetJob): Remedy {
  return inspect(jobLogsCommand(jetJob), "to read the job's log");
}

export function explainCluster({ metadata, spec }: JetJob): Remedy {
  return inspect(
    `kubectl jet why -n ${metadata.namespace} jetcluster/${spec.cluster}`,
    "to see what the cluster needs",
  );
}
