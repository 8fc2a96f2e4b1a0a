import { restartCommand } from "../../messages/kubectl-commands.ts";
import { type Assessment, unknownIfStopped } from "../condition-inputs.ts";
import type { ConditionResult } from "../condition-result.ts";

const type = "SecretsCurrent";

/**
 * Applies only with `config.secrets`. The engine reads the secrets once at startup, and the user decides when to
 * restart for a new value.
 */
export function secretsCurrent(assessment: Assessment): ConditionResult {
  const stopped = unknownIfStopped(assessment, type);
  if (stopped) return stopped;
  const outdated = assessment.context.pods.filter(({ changedSecrets }) => changedSecrets);
  if (outdated.length === 0) {
    return {
      type,
      status: "True",
      reason: "SecretsUnchanged",
      message: "No value in spec.config.secrets is known to have changed since the pods started.",
    };
  }
  const names = [...new Set(outdated.flatMap(({ changedSecrets = [] }) => changedSecrets))].sort();
  const message =
    `${outdated.map(({ name }) => name).join(", ")} started before the value of ${names.join(", ")} in ` +
    `spec.config.secrets changed. To restart the members with it: ${restartCommand(assessment.cluster.metadata)}`;
  return { type, status: "False", reason: "SecretChanged", message };
}
