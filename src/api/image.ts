import * as z from "zod";
import { dataKey, objectName, rules, text } from "./fields.ts";
import { versionPattern } from "./limits.ts";

export const engineVersion = text(16, versionPattern).meta({
  description:
    "Version of the engine: 4.5.x is stand-alone Jet, 5.2 and newer Hazelcast Platform. Absent: the newest that the operator supports when the cluster is created, and then kept. A change of the last number restarts members one by one. Another minor version, also 5.x after 4.5, restarts all members: maps and the jobs' state are kept, and you submit the jobs again (docs/upgrade.md). 4.5 reads nothing that 5.x has saved.",
  // The pattern alone does not tell a reader what 5.7 lacks.
  ...rules({
    rule: `self.matches(r'${versionPattern}')`,
    message: "must have three numbers, such as 5.7.0, and be 5.2.0 or newer, or a 4.5",
  }),
});

const part = "[a-z0-9]+([._-]+[a-z0-9]+)*";
const host = "[a-zA-Z0-9]([-.a-zA-Z0-9]*[a-zA-Z0-9])?(:[0-9]{1,5})?";

export const image = z
  .object({
    repository: text(512, `^(${host}/)?${part}(/${part})*$`)
      .describe(
        "Image without tag. Absent: that of the version and edition, such as docker.io/hazelcast/hazelcast, from the mirror that the operator's chart may name (engineImages).",
      )
      .exactOptional(),
    tag: text(128, "^[A-Za-z0-9_][-A-Za-z0-9_.]*$").describe("Tag of the image. Absent: the version.").exactOptional(),
    digest: text(71, "^sha256:[a-f0-9]{64}$").describe("Digest of the image; wins over the tag.").exactOptional(),
    pullPolicy: z
      .enum(["Always", "IfNotPresent", "Never"])
      .default("IfNotPresent")
      .describe("When the node pulls the image."),
  })
  .describe("Where the engine's image comes from. A change restarts members one by one.");

export const licenseKeySecretRef = z
  .object({
    name: objectName().describe("Name of a Secret in the cluster's namespace."),
    key: dataKey().describe("Key in it whose value is the license key."),
  })
  .describe(
    "License key of Hazelcast Enterprise. Given: the Enterprise image is used. Another Secret restarts members one by one; to add or remove it restarts the whole cluster.",
  );

/** The operator renders configuration and probes for a version: it cannot guess it from a tag. */
export const imageNeedsVersion = {
  rule: "!has(self.image) || !(has(self.image.tag) || has(self.image.digest)) || has(self.version)",
  message: "image.tag and image.digest need version: the operator must know which engine is in the image",
  reason: "FieldValueRequired" as const,
  fieldPath: ".version",
};

const jet = (object: string) => `(has(${object}.version) && ${object}.version.startsWith('4.'))`;

/** Both ways, for an upgrade that fails is taken back. What 4.x could not read the operator refuses before anything stops. */
export const lineChange = {
  rule: `${jet("self")} == ${jet("oldSelf")} || (has(self.version) && has(oldSelf.version) && self.losslessRestart.mode != 'HotRestart')`,
  message:
    "version cannot move between stand-alone Jet 4.x and Hazelcast Platform 5.x in mode HotRestart, nor from or to an absent version: name the version, or create a new cluster",
  fieldPath: ".version",
};
export const jetConfigOfLine = [
  {
    rule: `!has(self.config) || !has(self.config.hazelcastJet) || ${jet("self")}`,
    message: "config.hazelcastJet is read by stand-alone Jet 4.x only: for 5.x use config.hazelcast.jet",
    reason: "FieldValueForbidden" as const,
    fieldPath: ".config.hazelcastJet",
  },
  {
    rule: `!has(self.config) || !has(self.config.hazelcast) || !has(self.config.hazelcast.jet) || !${jet("self")}`,
    message: "config.hazelcast.jet is read by Hazelcast Platform 5.x only: for 4.x use config.hazelcastJet",
    reason: "FieldValueForbidden" as const,
    fieldPath: ".config.hazelcast.jet",
  },
];
