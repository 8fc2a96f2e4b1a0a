import * as z from "zod";
import { listSet, rules, text } from "../common/reusable-field-schemas.ts";
import { maxNameLength, namePattern } from "../common/validation-limits.ts";
import { acceptFindings } from "./findings.ts";
import { kafka } from "./kafka.ts";
import { pod } from "./preparation-pod.ts";
import { config, jar, sql } from "./program.ts";
import { startFrom } from "./start-from.ts";

const upgrade = z
  .object({
    mode: z
      .enum(["KeepState", "FromScratch"])
      .default("KeepState")
      .describe(
        "KeepState starts a new revision from the last snapshot of the previous one, " +
          "which needs a processing guarantee. FromScratch starts each new revision without state.",
      ),
    dropStateOf: z
      .array(text(512))
      .max(64)
      .meta({
        ...listSet,
        description:
          "Names of the stages (vertices) whose state may be dropped because the new revision no longer has them. Without it, such an upgrade is refused.",
      })
      .default([]),
    progressDeadlineSeconds: z
      .int()
      .min(10)
      .max(86_400)
      .default(600)
      .describe(
        "Time that a new revision has to complete its first snapshot, in addition to one snapshot interval. " +
          "After that, it is rolled back. The time starts again when the cluster has been unavailable.",
      ),
  })
  .describe("How the job moves to a new revision.");

export const spec = z
  .object({
    cluster: text(maxNameLength, namePattern).meta({
      description: "Name of the JetCluster, in the same namespace. It must set `spec.jobs.allowJetJobs`.",
      ...rules({
        rule: "self == oldSelf",
        message: "cluster cannot be changed, because the job's state is in that cluster: create another JetJob",
      }),
    }),
    jobName: text(200, "^[^\\x00-\\x1f\\x7f]+$")
      .describe(
        "The job's name in Hazelcast, if it is not the JetJob's name. Set it to adopt a job whose name Kubernetes does not accept.",
      )
      .exactOptional(),
    jar: jar.exactOptional(),
    sql: sql.exactOptional(),
    pod: pod.exactOptional(),
    config: config.exactOptional(),
    acceptFindings: acceptFindings.exactOptional(),
    kafka: kafka.exactOptional(),
    suspend: z
      .boolean()
      .default(false)
      .describe(
        "Whether the job is suspended with a final snapshot. Other changes of the spec are applied when it is resumed.",
      ),
    startFrom: startFrom.exactOptional(),
    upgrade: upgrade.prefault({}),
    adopt: z
      .boolean()
      .default(false)
      .describe(
        "Whether to take over a job of the same name that was submitted in another way. " +
          "The job is upgraded to this spec as `upgrade.mode` says, and cannot be rolled back.",
      ),
    deletionPolicy: z
      .enum(["Cancel", "Retain", "Orphan"])
      .describe(
        "What deleting the JetJob does. Retain suspends the job and keeps its state for the next JetJob of this name. " +
          "Cancel cancels the job and deletes its state. Orphan leaves the job running. " +
          "The default is Retain, except for a job that has completed or has no snapshots.",
      )
      .exactOptional(),
  })
  .meta({
    description: "Desired state of the job.",
    ...rules(
      { rule: "has(self.jar) != has(self.sql)", message: "exactly one of jar and sql must be given" },
      {
        rule: "has(self.jobName) ? has(oldSelf.jobName) && self.jobName == oldSelf.jobName : !has(oldSelf.jobName)",
        message: "jobName cannot be added, changed or removed, because it identifies the job with its state",
      },
    ),
  });
