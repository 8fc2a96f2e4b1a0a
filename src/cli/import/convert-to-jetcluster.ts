import { stringify } from "yaml";
import { hazelcastKeys } from "../../api/jetcluster/engine-keys/hazelcast-yaml-key-policies.ts";
import { jetClusterKind } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { newestVersion } from "../../jetcluster/core/model/spec/engine-capabilities.ts";
import { UsageError } from "../errors.ts";
import type { Input } from "../read-file-or-stdin.ts";
import { importChartValues, isChartValues } from "./convert-chart-values.ts";
import { importHazelcast, importHazelcastJet } from "./convert-hazelcast-yaml.ts";
import { Draft, type Note } from "./draft-spec-with-notes.ts";
import { parseTree } from "./parse-yaml-with-limits.ts";
import { checkSpec } from "./validate-spec-against-crd.ts";
import { asTree, isTree, normalForm, type Tree, take } from "./yaml-tree.ts";

export interface ImportOptions {
  readonly name: string;
  readonly version?: string | undefined;
  readonly licenseSecret?: string | undefined;
}

export interface Conversion {
  /** The JetCluster as YAML. Undefined if one of the notes is an error. */
  readonly manifest: string | undefined;
  /** The most important notes come last, so that they stay visible in a terminal. */
  readonly notes: readonly Note[];
}

const newestJetVersion = "4.5.4";
const noteOrder: readonly Note["kind"][] = ["moved", "changed", "dropped", "warning", "error"];

/**
 * `kubectl apply` stores the manifest in an annotation, and the total size of all annotations is limited to 256 KiB.
 */
const maxManifestBytes = 250_000;

/** @throws UsageError if the input is not YAML, or is neither an engine configuration nor Helm values */
export function convert(input: Input, { name, version, licenseSecret }: ImportOptions): Conversion {
  const tree = parseTree(input);
  const draft = new Draft();
  if (version !== undefined) draft.set("version", version);
  if (licenseSecret !== undefined) draft.set("licenseKeySecretRef", { name: licenseSecret, key: "key" });
  rejectUnsupportedFile(tree, input.source);
  if (isChartValues(tree)) importChart(tree, draft);
  else importEngineFiles(withRootKey(tree, input.source), draft);
  checkSpec(draft);
  const cluster = {
    apiVersion: jetClusterKind.apiVersion,
    kind: jetClusterKind.kind,
    metadata: { name },
    spec: inReadingOrder(draft.spec),
  };
  const bytes = Buffer.byteLength(JSON.stringify(cluster));
  if (bytes > maxManifestBytes)
    draft.note("error", "spec", `has ${bytes} bytes; kubectl apply accepts about ${maxManifestBytes}`);
  const notes = noteOrder.flatMap((each) => draft.notes.filter((note) => note.kind === each));
  if (notes.some((note) => note.kind === "error")) return { manifest: undefined, notes };
  // kubectl reads YAML 1.1, in which strings such as on, no and 010 need quotes.
  return {
    manifest: stringify(cluster, { compat: "yaml-1.1", lineWidth: 0, aliasDuplicateObjects: false, blockQuote: false }),
    notes,
  };
}

function rejectUnsupportedFile(tree: Tree, source: string): void {
  if (typeof tree["kind"] === "string" && tree["apiVersion"] !== undefined) {
    const advice =
      "for a ConfigMap, extract the file with kubectl get configmap NAME -o jsonpath='{.data.hazelcast\\.yaml}'";
    throw new UsageError(
      `${source} is a Kubernetes ${tree["kind"]}; expected a hazelcast.yaml or Helm values (${advice})`,
    );
  }
  if (tree["hazelcast-client"] !== undefined && tree["hazelcast"] === undefined) {
    throw new UsageError(`${source} configures a client; expected the hazelcast.yaml of a member`);
  }
}

/**
 * The engine's configuration files by their root key, such as `hazelcast`. `keyOf` returns a root key's path in the
 * input.
 */
interface Roots {
  readonly files: Tree;
  keyOf(root: string): string;
}

const isEngineKey = (key: string) => Object.keys(hazelcastKeys).some((known) => normalForm(known) === normalForm(key));

function withRootKey(tree: Tree, source: string): Roots {
  if ("hazelcast" in tree || "hazelcast-jet" in tree) return { files: tree, keyOf: (root) => root };
  if (Object.keys(tree).some(isEngineKey)) return { files: { hazelcast: tree }, keyOf: () => "" };
  const keys = Object.keys(tree).slice(0, 5).join(", ") || "none";
  throw new UsageError(
    `${source} is neither a hazelcast.yaml nor the values of Hazelcast's Helm chart; its first keys are: ${keys}`,
  );
}

function importChart(values: Tree, draft: Draft): void {
  const section = asTree(values["jet"])["yaml"] === undefined ? "hazelcast" : "jet";
  const isJetChart = section === "jet" || /hazelcast-jet/.test(String(asTree(values["image"])["repository"]));
  const files = take(values, `${section}.yaml`) ?? {};
  if (!isTree(files))
    draft.note("error", `${section}.yaml`, "must be a section with the key hazelcast, not a text or a list");
  // JVM options and environment variables override the engine's files, so they are imported first, because the first
  // value for a field wins.
  importChartValues(values, draft);
  if (isJetChart && draft.get("version") === undefined) draft.set("version", newestJetVersion);
  importEngineFiles({ files: asTree(files), keyOf: (root) => `${section}.yaml.${root}` }, draft);
}

function importEngineFiles({ files, keyOf }: Roots, draft: Draft): void {
  const { hazelcast, "hazelcast-jet": jet, ...others } = files;
  const version = String(draft.get("version") ?? (jet === undefined ? newestVersion : newestJetVersion));
  draft.set("version", version);
  if (hazelcast !== undefined) importHazelcast({ config: hazelcast, key: keyOf("hazelcast") }, version, draft);
  if (jet !== undefined) importHazelcastJet({ config: jet, key: keyOf("hazelcast-jet") }, version, draft);
  for (const key of Object.keys(others)) {
    if (isEngineKey(key))
      draft.note("error", keyOf(key), "is next to the root key hazelcast; indent it below that key");
    else draft.note("dropped", keyOf(key), "it is not part of a member's configuration");
  }
  if (Object.keys(asTree(draft.get("config.properties"))).length === 0) take(draft.spec, "config.properties");
  keepClientsWorking(version, draft);
}

function keepClientsWorking(version: string, draft: Draft): void {
  if (draft.get("clusterName") === undefined) {
    const name = version.startsWith("4.") ? "jet" : "dev";
    draft.set("clusterName", name);
    draft.note("changed", "spec.clusterName", `is set to ${name}, the engine's default, which existing clients use`);
  }
  draft.note("warning", "spec.network.clients", "list your clients here. A NetworkPolicy blocks all others");
}

function inReadingOrder({ version, replicas, clusterName, config, ...others }: Tree): Tree {
  return { version, replicas, clusterName, ...others, config };
}
