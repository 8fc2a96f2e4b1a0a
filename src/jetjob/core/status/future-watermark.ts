/** Reports a job that drops all its input as late, because an event that is dated in the future has raised its watermark. */

import { statusLimit } from "../../../api/common/validation-limits.ts";
import { describeFutureRecords } from "../../../hazelcast/kafka/kafka-records.ts";
import { withoutSecrets } from "../../../lib/mask-secrets.ts";
import { truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import type { EngineJob, JobObservation } from "../model/observation.ts";
import { jobLogsCommand } from "../plan/step/kubectl-commands.ts";
import type { JobBlocker } from "../plan/step/step.ts";

/** A job that counts its time in another unit is always ahead of the clock, and may drop single events. */
const minDroppedInRow = 10;

const check = "WatermarkInFuture";

export function futureWatermarkBlocker({ flow, jetJob, now }: JobObservation, job: EngineJob): JobBlocker | undefined {
  const reported = jetJob.status?.blockedBy?.find((each) => each.check === check);
  if (flow === "Pending") return reported && { ...reported, check };
  const ahead = typeof flow === "object" ? flow.futureWatermark : undefined;
  if (!ahead || ahead.droppedInRow < (reported ? 1 : minDroppedInRow)) return undefined;
  const { namespace, name } = jetJob.metadata;
  const stage = truncateText(withoutSecrets(ahead.stage), statusLimit.name);
  const records = describeFutureRecords(job.details?.kafka, now);
  const cause = records
    ? `after the record from the future at ${records}`
    : "as after an event that is dated in the future";
  return {
    check,
    observed: `the stage "${stage}" drops all events as late, because its watermark is ahead of them, ${cause}`,
    needed: "a watermark that is not ahead of the job's input",
    remedy:
      "with a Kafka source, reset the watermark and keep the state with this command; to read the dropped events again, " +
      `add --topic, --partition and the --offset after that event${records ? "" : `, which ${jobLogsCommand(jetJob)} names`}; ` +
      "with another source, set spec.startFrom",
    command: `kubectl jet seek -n ${namespace} jetjob/${name} --reset-watermark`,
  };
}
