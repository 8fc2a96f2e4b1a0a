/** `spec.startFrom.copy`. Its pod runs as the cluster's ServiceAccount, so the field names Secrets, but no account and no variables. */

import * as z from "zod";
import { listMap, objectName, rules, text } from "../common/reusable-field-schemas.ts";
import { maxNameLength, namePattern } from "../common/validation-limits.ts";
import { azure, restoreFrom, s3, validPrefix } from "../jetcluster/spec/object-storage.ts";

export const maxImportedMaps = 16;

const secret = z.object({ name: objectName().describe("A Secret in this namespace.") });
const identity = "Without it, the ServiceAccount of the cluster's podTemplate needs access. It only lists and reads.";
const prefix = text(512).meta({
  description:
    "The path under which the source cluster stores its copies. It is `NAMESPACE/NAME` unless that cluster sets another.",
  ...rules(validPrefix),
});

const stores = {
  s3: s3
    .omit({ serviceAccountName: true, env: true })
    .extend({
      prefix,
      credentialsSecretRef: secret
        .describe(
          `A Secret with the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally, AWS_SESSION_TOKEN. ${identity}`,
        )
        .exactOptional(),
    })
    .describe("A bucket in Amazon S3 or an S3-compatible store.")
    .exactOptional(),
  azure: azure
    .omit({ serviceAccountName: true, env: true })
    .extend({
      prefix,
      credentialsSecretRef: secret
        .describe(`A Secret with the key AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN. ${identity}`)
        .exactOptional(),
    })
    .describe("A container in Azure Blob Storage.")
    .exactOptional(),
};

const map = z.object({
  name: text(255).meta({
    description: "The name of the map, in the copy and in this cluster.",
    ...rules({
      rule: "!self.startsWith('__') && !self.startsWith('hz:')",
      message: "must not begin with __ or hz:, because such maps belong to Hazelcast",
    }),
  }),
  allowSideEffects: z.boolean().describe("Lets the map's MapStore or event journal see the writes.").exactOptional(),
});

export const startFromCopy = z
  .object({
    ...stores,
    cluster: text(maxNameLength, namePattern)
      .describe(
        "A JetCluster in this namespace whose archive volume has the copy. It must set `spec.jobs.allowJetJobs`.",
      )
      .exactOptional(),
    name: restoreFrom.shape.name,
    job: text(200)
      .describe("The name of the job in the copy. Defaults to the name of this JetJob's job.")
      .exactOptional(),
    original: z
      .enum(["Running", "Gone"])
      .describe(
        "Running means that the copied job still runs or may ever be resumed, so its transactions are left to it. " +
          "With Gone, this job commits the output that was pending in the snapshot.",
      ),
    maps: z
      .array(map)
      .max(maxImportedMaps)
      .meta({
        ...listMap("name"),
        description:
          "The maps to load from the same copy before the job starts. A map that has other entries is never written.",
      })
      .exactOptional(),
    keySecretRef: secret
      .describe(
        "A Secret with the key of an encrypted copy. Defaults to the keys of `cluster`, or of this JetJob's cluster for a bucket.",
      )
      .exactOptional(),
    allowUnencrypted: z
      .boolean()
      .describe("Accepts a copy that is not encrypted, although there are keys.")
      .exactOptional(),
  })
  .meta({
    description:
      "A backup, or the archive of a stop, that has the job's state. It applies once for each token, so other edits have no effect afterwards.",
    ...rules({
      rule: "(has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.cluster) ? 1 : 0) == 1",
      message: "exactly one of s3, azure and cluster must be given",
    }),
  });

export type StartFromCopy = z.output<typeof startFromCopy>;
