import { type Alternative, describeAlternative } from "../../api/jetcluster/engine-keys/key-change-policy-types.ts";
import { agrees } from "../../api/jetcluster/engine-keys/managed-key-accepted-values.ts";
import { type OwnedKey, ownedProperties } from "../../api/jetcluster/operator-managed-settings.ts";
import type { Draft } from "./draft-spec-with-notes.ts";
import { noteRequirements } from "./note-requirements.ts";
import { portWarning, restApiWarning } from "./warn-about-dropped-settings.ts";
import { asTree, isTree, parseBoolean, type Tree, take } from "./yaml-tree.ts";

/** Moves the engine keys that the operator manages to their fields of the spec, or drops them with an explanation. */

const specFieldByKey: Readonly<Record<string, string>> = {
  "cluster-name": "clusterName",
  "jet.backup-count": "backupCount",
  "instance.backup-count": "backupCount",
  "jet.resource-upload-enabled": "resourceUpload",
};

export const persistenceWarning =
  "was dropped. By default, the operator saves the state during a planned stop, but not when all members crash; " +
  "for Enterprise persistence, set spec.losslessRestart.mode to HotRestart";
export const encryptionWarning = "was dropped. Traffic is not encrypted unless you add a service mesh";

/** The cluster behaves differently without these keys, so the user gets a warning when one of them is dropped. */
const warningByKey: Readonly<Record<string, string>> = {
  "network.ssl": encryptionWarning,
  "network.symmetric-encryption": encryptionWarning,
  "network.socket-interceptor": "was dropped. Restrict access with spec.network.clients instead",
  "advanced-network":
    "was dropped, including any TLS settings. Members and clients use port 5701, and spec.tls decides on encryption",
  "network.public-address":
    "was dropped, so clients outside Kubernetes cannot reach the members. Set spec.externalAccess",
  "lite-member": "was dropped, so every member holds data and needs the memory for it",
  persistence: persistenceWarning,
  "hot-restart-persistence": persistenceWarning,
  "jet.lossless-restart-enabled": persistenceWarning,
  "instance.lossless-restart-enabled": persistenceWarning,
};

/** @param prefix the path of `config` in the input, ending in a dot, or empty */
export function takeManagedKeys(config: Tree, managed: readonly OwnedKey[], prefix: string, draft: Draft): void {
  for (const owned of managed) {
    const path = owned.path.join(".");
    // A file can contain the same key in more than one spelling.
    for (let value = take(config, path); value !== undefined; value = take(config, path)) {
      handleKey(`${prefix}${path}`, value, owned, draft);
    }
  }
}

function handleKey(key: string, value: unknown, { path, accepts, alternative }: OwnedKey, draft: Draft): void {
  const name = path.join(".");
  const field = specFieldByKey[name];
  const warning = dropWarning(name, value);
  const isOff = parseBoolean(isTree(value) ? value["enabled"] : value) === false;
  if (field !== undefined) draft.move(key, field, value);
  else if (name === "license-key") moveLicense(key, draft);
  else if (name === "properties") moveProperties(key, value, draft);
  else if (["import", "hazelcast", "hazelcast-jet"].includes(name))
    draft.note("error", key, describeAlternative(alternative));
  else if ((accepts && agrees(accepts, value)) || (warning && isOff)) {
    draft.note("dropped", key, "it agrees with what the operator sets");
  } else if (warning) draft.note("warning", key, warning);
  else draft.note("dropped", key, dropReason(alternative));
}

function dropWarning(name: string, value: unknown): string | undefined {
  if (name === "network.port") return portWarning(value);
  return name === "network.rest-api" ? restApiWarning(value) : warningByKey[name];
}

export const dropReason = (alternative: Alternative) =>
  typeof alternative === "string" ? `the operator manages it; ${alternative}` : alternative.removeBecause;

/** Replaces an inline license key with a reference to a Secret. The license key itself is never printed. */
export function moveLicense(key: string, draft: Draft): void {
  const secret = asTree(draft.get("licenseKeySecretRef"))["name"] ?? "hazelcast-license";
  if (draft.get("licenseKeySecretRef") === undefined) draft.set("licenseKeySecretRef", { name: secret, key: "key" });
  draft.note("moved", key, "to spec.licenseKeySecretRef");
  draft.note(
    "warning",
    key,
    "was replaced by spec.licenseKeySecretRef, which selects the Enterprise image. " +
      `Create the Secret with: kubectl create secret generic ${secret} --from-literal=key=YOUR_LICENSE_KEY`,
  );
}

export function moveProperties(key: string, properties: unknown, draft: Draft): void {
  if (!isTree(properties)) draft.note("error", key, "must be a section with one key for each property");
  for (const [name, value] of Object.entries(asTree(properties))) moveProperty(`${key}.${name}`, name, value, draft);
}

export function moveProperty(key: string, name: string, value: unknown, draft: Draft): void {
  if (draft.get("config.properties") === undefined) draft.set("config.properties", {});
  const properties = asTree(draft.get("config.properties"));
  if (name === "hazelcast.enterprise.license.key") moveLicense(key, draft);
  else if (Object.hasOwn(ownedProperties, name)) draft.note("dropped", key, dropReason(ownedProperties[name] ?? ""));
  else if (Object.hasOwn(properties, name))
    draft.note("dropped", key, "another setting of this property takes precedence");
  else if (typeof value === "object")
    draft.note("error", key, "must be a single value; write the name with dots, on one line");
  else {
    properties[name] = String(value);
    draft.note("moved", key, "to spec.config.properties");
    noteRequirements({ path: key, name, value: String(value) }, draft);
  }
}
