/** The spec fields that define what a job runs. A change of any of them creates a new revision. */

import * as z from "zod";
import {
  atomic,
  atomicMap,
  dataKey,
  downloadUrl,
  imageReference,
  objectName,
  rules,
  sha256Checksum,
  text,
} from "../common/reusable-field-schemas.ts";
import { privateJarFields, privateJarRules } from "./private-jar.ts";

export const jar = z
  .object({
    image: imageReference()
      .describe(
        "Image that contains the JAR, with a tag or digest. The image must contain `cp`. " +
          "Use a new tag for new content, because pushing to the same tag does not create a revision.",
      )
      .exactOptional(),
    path: text(512, "^(/[-+\\w][-+.\\w]*)+$")
      .describe("Absolute path of the JAR in the image, such as /jobs/fraud.jar.")
      .exactOptional(),
    url: downloadUrl().describe("HTTP or HTTPS URL of the JAR.").exactOptional(),
    ...privateJarFields,
    upload: text(128, "^[-+.\\w]+$")
      .describe("File name of a JAR that `kubectl jet submit` has stored in the cluster for this JetJob.")
      .exactOptional(),
    sha256: sha256Checksum()
      .describe("SHA-256 checksum of the JAR, as printed by `sha256sum`. Required with url, s3 and upload.")
      .exactOptional(),
    configMap: z
      .object({
        name: objectName().describe("Name of the ConfigMap."),
        key: dataKey().describe("Key that holds the JAR."),
      })
      .describe(
        "ConfigMap that holds the JAR (at most 1 MiB). Use a new name or key for new content, " +
          "because editing the ConfigMap does not create a revision, and a rollback needs the previous JAR.",
      )
      .exactOptional(),
    mainClass: text(512, "^[A-Za-z_$][\\w$]*(\\.[A-Za-z_$][\\w$]*)*$")
      .describe("Class whose `main` method defines the job. Defaults to `Main-Class` in the JAR's manifest.")
      .exactOptional(),
    arguments: z
      .array(z.string().max(2_048))
      .max(64)
      .meta({ ...atomic, description: "Arguments for `main`. They are passed unchanged, without a shell." })
      .exactOptional(),
  })
  .meta({
    description:
      "A Java program whose `main` method submits exactly one job through `Hazelcast.bootstrappedInstance()`, or `Jet.bootstrappedInstance()` on Jet 4.5.",
    // An apply would otherwise merge the manifest's source with one that the plugin has set, and be rejected.
    ...atomicMap,
    ...rules(
      {
        rule: "[has(self.image), has(self.url), has(self.s3), has(self.configMap), has(self.upload)].filter(x, x).size() == 1",
        message: "exactly one of image, url, s3, configMap and upload must be given",
      },
      { rule: "has(self.image) == has(self.path)", message: "path must be given with image, and only then" },
      { rule: "!has(self.url) || has(self.sha256)", message: "sha256 must be given with url" },
      { rule: "!has(self.upload) || has(self.sha256)", message: "sha256 must be given with upload" },
      ...privateJarRules,
    ),
  });

export const sql = z
  .object({
    mappings: z
      .array(text(4_096))
      .max(32)
      .meta({
        ...atomic,
        description:
          "Statements that begin with `CREATE OR REPLACE` and define the mappings, views, types and data " +
          "connections that the job uses. They run in order before each submission. Inside a string literal, " +
          // biome-ignore lint/suspicious/noTemplateCurlyInString: The text documents the placeholder syntax.
          "`${NAME}` is replaced with that variable of `pod.env`, so that a password can come from a Secret.",
      })
      .exactOptional(),
    statement: text(16_384).describe("The `SINK INTO` or `INSERT INTO` statement that the job runs."),
  })
  .describe("An SQL job. It needs Hazelcast 5.4 or later.");

export const config = z
  .object({
    processingGuarantee: z
      .enum(["ExactlyOnce", "AtLeastOnce", "None"])
      .describe(
        "The job's processing guarantee. With None, the job takes no snapshots. The default is ExactlyOnce, or None for a job that reads no stream.",
      )
      .exactOptional(),
    splitBrainProtection: z
      .boolean()
      .describe(
        "Whether the job runs only on the majority side of a split. " +
          "The default is true for an SQL job, and for a JAR's streaming job with a guarantee if the cluster refreshes job quorums.",
      )
      .exactOptional(),
    snapshotIntervalSeconds: z
      .int()
      .min(1)
      .max(86_400)
      .describe("Time between two snapshots. The default is 10.")
      .exactOptional(),
  })
  .describe(
    "Overrides of the job's configuration. For an omitted field, the value that a JAR sets in its `JobConfig` applies, " +
      "and otherwise the default. `status.inEffect` shows the result. Metrics and suspend-on-failure are always enabled.",
  );
