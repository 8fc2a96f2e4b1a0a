import type { Access } from "../../api/archive/task-fields.ts";

/** What errors call the settings: flags for a user's command, and fields of the spec for a task that ends up in a status. */
export type OptionNames = Readonly<Record<Exclude<keyof Access, "specField"> | "name", string>>;

export const flagNames: OptionNames = {
  endpoint: "--endpoint",
  region: "--region",
  pathStyle: "--path-style",
  caFile: "--ca",
  credentials: "--credentials",
  envProxy: "--env-proxy",
  name: "--name",
};

const jarFields: OptionNames = {
  ...flagNames,
  endpoint: "spec.jar.s3.endpoint",
  region: "spec.jar.s3.region",
  pathStyle: "spec.jar.s3.pathStyle",
  caFile: "spec.jar.authoritySecretRef",
  credentials: "spec.jar.credentialsSecretRef",
  envProxy: "spec.env of the JetCluster",
};

export function optionNames({ specField }: Access): OptionNames {
  if (specField === undefined) return flagNames;
  if (specField === "spec.jar") return jarFields;
  const isJetJob = specField.startsWith("spec.startFrom");
  return {
    endpoint: `${specField}.endpoint`,
    region: `${specField}.region`,
    pathStyle: `${specField}.pathStyle`,
    caFile: `${specField}.authorityConfigMapRef`,
    credentials: `${specField}.credentialsSecretRef`,
    envProxy: isJetJob ? jarFields.envProxy : `${specField}.env`,
    name: "spec.restoreFrom.name",
  };
}
