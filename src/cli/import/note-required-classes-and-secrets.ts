import { isSecretName } from "../../lib/mask-secrets.ts";
import type { Draft } from "./draft-spec-with-notes.ts";
import { parseBoolean, type Tree, valueAt } from "./yaml-tree.ts";

/** Reports valid settings that need something beyond the configuration: a license, classes, variables or a Secret. */

interface RequirementsContext {
  readonly prefix: string;
  readonly version: string;
}

export function checkRequirements(config: Tree, { prefix, version }: RequirementsContext, draft: Draft): void {
  if (draft.get("licenseKeySecretRef") === undefined) {
    for (const path of enterpriseSettings(config, version)) {
      draft.note("error", `${prefix}${path}`, "needs Hazelcast Enterprise; remove it, or pass --license-secret");
    }
  }
  for (const { path, name, value } of enabledValues(config, prefix)) {
    const warning = warningFor(name, value);
    if (warning !== undefined) draft.note("warning", path, warning);
  }
}

/** Returns the settings that prevent the Community Edition from starting. */
function enterpriseSettings(config: Tree, version: string): string[] {
  const at = (path: string) => valueAt(config, path.split("."));
  const switches = ["security.enabled", "native-memory.enabled", "user-code-namespaces.enabled"];
  const hasFreeCp = /^(4|5\.[2-4])\./.test(version);
  const cpMembers = "cp-subsystem.cp-member-count";
  return [
    ...switches.filter((path) => parseBoolean(at(path))),
    ...(!hasFreeCp && Number(at(cpMembers) ?? 0) !== 0 ? [cpMembers] : []),
  ];
}

interface Value {
  readonly path: string;
  readonly name: string;
  readonly value: string;
}

/** Returns all string values, except those in disabled sections. */
function enabledValues(node: object, prefix: string): Value[] {
  if (valueAt(node, ["enabled"]) === false) return [];
  return Object.entries(node).flatMap(([name, value]) => {
    if (typeof value === "object") return enabledValues(value, `${prefix}${name}.`);
    return typeof value === "string" ? [{ path: `${prefix}${name}`, name, value }] : [];
  });
}

function warningFor(name: string, value: string): string | undefined {
  if (value.includes("${"))
    return "uses a variable. Define it with -D in spec.jvm.options, or replace it with its value";
  if (isSecretName(name) && !value.includes("$SECRET{")) {
    return "looks like a secret, and is in the manifest as plain text. Use spec.config.secrets instead";
  }
  const isOwnClass = name.endsWith("class-name") && value.includes(".") && !/^(com\.hazelcast|java)\./.test(value);
  return isOwnClass ? `members need the class ${value}. Provide it with spec.classPath` : undefined;
}
