import * as z from "zod";
import { dataKey, objectName, rules, text } from "../../common/reusable-field-schemas.ts";
import { acceptedVersions, versionPattern } from "../../common/validation-limits.ts";

export const engineVersion = text(16, versionPattern).meta({
  description:
    "Hazelcast version: 4.5.x for standalone Jet, or 5.2.0 to 5.7.x for Hazelcast Platform. " +
    "If omitted, the cluster is created with the newest version that the operator supports and stays on it. " +
    "A patch version change triggers a rolling update. A minor version change, " +
    "including 4.5 to 5.x, restarts all members together: maps and job state are kept, " +
    "but you must resubmit jobs that are not JetJobs (see docs/guide/changing-a-cluster.md). Version 4.5 cannot read data saved by 5.x.",
  // The rule repeats the pattern to give a readable message, for example when a user writes 5.7.
  ...rules({
    rule: `self.matches(r'${versionPattern}')`,
    message: `must have three numbers, such as 5.7.0, and be ${acceptedVersions}`,
  }),
});

export const allowUntestedVersion = text(8, "^5\\.[0-9]{1,3}$").describe(
  'A minor version, such as "5.8", that the cluster may move to although it is newer than those that the operator was tested with. ' +
    "The operator does not patch such an engine, so jobs can lose state or give wrong results (see docs/guide/limits.md). " +
    "A cluster or backup that already has the version does not need this field.",
);

const pathComponent = "[a-z0-9]+([._-]+[a-z0-9]+)*";
const host = "[a-zA-Z0-9]([-.a-zA-Z0-9]*[a-zA-Z0-9])?(:[0-9]{1,5})?";

export const image = z
  .object({
    repository: text(512, `^(${host}/)?${pathComponent}(/${pathComponent})*$`)
      .describe(
        "Image repository, without a tag. Defaults to the repository for the version and " +
          "edition in the Helm value engineImages, such as docker.io/hazelcast/hazelcast.",
      )
      .exactOptional(),
    tag: text(128, "^[A-Za-z0-9_][-A-Za-z0-9_.]*$").describe("Image tag. Defaults to the version.").exactOptional(),
    digest: text(71, "^sha256:[a-f0-9]{64}$").describe("Image digest. Takes precedence over the tag.").exactOptional(),
    pullPolicy: z.enum(["Always", "IfNotPresent", "Never"]).default("IfNotPresent").describe("Image pull policy."),
  })
  .describe("Hazelcast container image. Changing it triggers a rolling update.");

export const licenseKeySecretRef = z
  .object({
    name: objectName().describe("Name of a Secret in the cluster's namespace."),
    key: dataKey().describe("Key in the Secret that holds the license key."),
  })
  .describe(
    "Hazelcast Enterprise license key. Setting it selects the Enterprise image. " +
      "Referencing a different Secret triggers a rolling update. " +
      "Adding or removing the field restarts all members together.",
  );

/** Configuration and probes depend on the version, which the operator cannot infer from a tag or digest. */
export const imageNeedsVersion = {
  rule: "!has(self.image) || !(has(self.image.tag) || has(self.image.digest)) || has(self.version)",
  message: "image.tag and image.digest need version: the operator must know which engine is in the image",
  reason: "FieldValueRequired" as const,
  fieldPath: ".version",
};

const isStandaloneJet = (object: string) => `(has(${object}.version) && ${object}.version.startsWith('4.'))`;

/**
 * Restricts a change between Jet 4.x and Platform 5.x. Both directions are allowed, so that a failed upgrade can be
 * reverted. If 4.x could not read the state, the operator blocks the change before it stops any member.
 */
export const majorVersionChangeRule = {
  rule:
    `${isStandaloneJet("self")} == ${isStandaloneJet("oldSelf")} || (has(self.version) ` +
    "&& has(oldSelf.version) && self.losslessRestart.mode != 'HotRestart')",
  message:
    "version cannot move between stand-alone Jet 4.x and Hazelcast Platform 5.x in mode HotRestart, " +
    "nor from or to an absent version: name the version, or create a new cluster",
  fieldPath: ".version",
};
export const jetConfigVersionRules = [
  {
    rule: `!has(self.config) || !has(self.config.hazelcastJet) || ${isStandaloneJet("self")}`,
    message: "config.hazelcastJet is read by stand-alone Jet 4.x only: for 5.x use config.hazelcast.jet",
    reason: "FieldValueForbidden" as const,
    fieldPath: ".config.hazelcastJet",
  },
  {
    rule: `!has(self.config) || !has(self.config.hazelcast) || !has(self.config.hazelcast.jet) || !${isStandaloneJet("self")}`,
    message: "config.hazelcast.jet is read by Hazelcast Platform 5.x only: for 4.x use config.hazelcastJet",
    reason: "FieldValueForbidden" as const,
    fieldPath: ".config.hazelcast.jet",
  },
];
