import { restartCommand } from "../evidence/commands.ts";
import { type Assessment, ofStopped, type Verdict } from "./assessment.ts";

const type = "SecretsCurrent";

/**
 * Applies only with `config.secrets`. The engine reads the secrets once at startup, and the user decides when to
 * restart for a new value.
 */
export function secretsCurrent(a: Assessment): Verdict {
  const stopped = ofStopped(a, type);
  if (stopped) return stopped;
  const outdated = a.observation.pods.filter(({ changedSecrets }) => changedSecrets);
  if (outdated.length === 0) {
    return {
      type,
      status: "True",
      reason: "SecretsUnchanged",
      message: "No pod has seen a value of spec.config.secrets change.",
    };
  }
  const names = [...new Set(outdated.flatMap(({ changedSecrets = [] }) => changedSecrets))].sort();
  const message = `${outdated.map(({ name }) => name).join(", ")} started before the value of ${names.join(", ")} in spec.config.secrets changed. To restart the members with it: ${restartCommand(a.cluster.metadata)}`;
  return { type, status: "False", reason: "SecretChanged", message };
}
