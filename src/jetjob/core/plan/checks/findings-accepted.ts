/** Holds back a revision that adds a stage which is known to fail or to give wrong results, until the user accepts it. */

import type { Remedy } from "../../../../api/common/obstacle.ts";
import { acceptedFinding } from "../../../../api/jetjob/findings.ts";
import type { JetJob, JetJobSpec } from "../../../../api/jetjob/jet-job.ts";
import type { RestartRisk } from "../../../../hazelcast/state-shape.ts";
import { withoutSecrets } from "../../../../lib/mask-secrets.ts";
import type { Revision } from "../../ledger/revision-record.ts";
import type { RolloutContext } from "../../model/job-context.ts";
import type { ClusterFacts, Preparation } from "../../model/observation.ts";
import { type FindingText, findingTexts } from "../step/finding-kinds.ts";
import { acceptFinding, patchSpec } from "../step/kubectl-commands.ts";
import type { JobBlocker } from "../step/step.ts";

export type Acceptances = Pick<JetJobSpec, "acceptFindings">;

export interface Finding extends RestartRisk, FindingText {
  /** The entry of `spec.acceptFindings` that accepts it. */
  readonly name: string;
  readonly observed: string;
}

/** Counts the findings that the members' agent corrects as accepted. */
export function acceptancesOn(
  cluster: Pick<ClusterFacts, "lacksKafkaPatch"> | undefined,
  { acceptFindings = [] }: Acceptances,
): Acceptances {
  const corrected = cluster?.lacksKafkaPatch ? [] : ["KafkaStartsAtLatest", "KafkaDefaultTimeout"];
  return { acceptFindings: [...acceptFindings, ...corrected] };
}

export function isFindingAccepted({ acceptFindings = [] }: Acceptances, { kind, stage }: RestartRisk): boolean {
  return acceptFindings.includes(kind) || acceptFindings.includes(`${kind}:${stage}`);
}

/** Describes the findings that are not accepted. A stored kind that no longer has a text is left out. */
export function openFindings(spec: Acceptances, risks: readonly RestartRisk[] = []): Finding[] {
  return risks.flatMap((risk) => {
    const { stage, kind, subject = "" } = risk;
    if (!hasText(kind) || isFindingAccepted(spec, risk)) return [];
    const text = findingTexts[kind](subject);
    const observed = `the stage "${withoutSecrets(stage)}" ${text.effect}`;
    return [{ ...risk, ...text, name: findingName(risk), observed }];
  });
}

/** Returns the narrowest entry of `spec.acceptFindings` that accepts a finding and may be shown. */
export function findingName({ kind, stage }: RestartRisk): string {
  return (withoutSecrets(stage) === stage && acceptedFinding.safeParse(`${kind}:${stage}`).data) || kind;
}

function hasText(kind: string): kind is keyof typeof findingTexts {
  return Object.hasOwn(findingTexts, kind);
}

/** A rollback and a resubmission bring back what has run before, and no job runs while they wait. */
export function findingsAccepted(context: RolloutContext, preparation: Preparation): JobBlocker | undefined {
  const { jetJob, ledger, rollout, active } = context;
  if (rollout.kind === "Rollback" || rollout.kind === "Resubmit") return undefined;
  const earlier = [ledger.job?.revision, ledger.saved?.revision, ledger.stable].flatMap((revision) => revision ?? []);
  // The ledger does not know the guarantee of an adopted job.
  const gainsGuarantee = ({ takesSnapshots = active?.details?.takesSnapshots }: Revision) =>
    takesSnapshots === false && preparation.guarantee !== "NONE";
  const isInherited = (finding: Finding) =>
    earlier.some((revision) =>
      gainsGuarantee(revision)
        ? finding.harm !== "FromSnapshots" && mayHaveStage(revision, finding.stage)
        : hadFinding(revision, finding),
    );
  const added = openFindings(acceptancesOn(context.cluster, jetJob.spec), preparation.risks).filter(
    (finding) => finding.harm !== "Possible" && !isInherited(finding),
  );
  const [first] = added;
  if (!first) return undefined;
  // The command accepts only what the user has read, so the others follow one by one.
  const others = added.length > 1 ? `, the first of ${added.length} findings` : "";
  return {
    check: "FindingNotAccepted",
    observed: `${first.observed} (${first.name}${others})`,
    needed: "a revision without this finding, or its name in spec.acceptFindings",
    remedies: [{ action: first.remedy }, ...alternatives(jetJob, first)],
  };
}

function alternatives(jetJob: JetJob, { name, isFatal, edit }: Finding): Remedy[] {
  if (edit) return [patchSpec(jetJob, edit.action, { config: edit.config })];
  return isFatal ? [] : [acceptFinding(jetJob, "accept the finding", name)];
}

function hadFinding(revision: Revision, { stage, kind, subject, followsFromStage }: Finding): boolean {
  if (followsFromStage) return mayHaveStage(revision, stage);
  // The subject is the stateful stage that makes this harm predictable, and it can be newer than the source.
  if (kind === "SourceWithoutSnapshot" && subject && !mayHaveStage(revision, subject)) return false;
  return revision.risks?.some((risk) => risk.stage === stage && risk.kind === kind) ?? mayHaveStage(revision, stage);
}

/** The findings of this revision are unknown. The name of a vertex contains the names of the stages that were fused into it. */
function mayHaveStage({ vertices }: Revision, stage: string): boolean {
  return vertices?.some((vertex) => vertex.includes(stage)) ?? true;
}
