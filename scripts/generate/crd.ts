import { stringify } from "yaml";
import { z } from "zod";
import { maxNameLength, namePattern } from "../../src/api/common/limits.ts";
import { jetClusterSpec, jetClusterStatus } from "../../src/api/jetcluster/jet-cluster.ts";
import { group, kind, plural, version } from "../../src/api/jetcluster/names.ts";
import { ownedKeyAgreementRules } from "../../src/api/jetcluster/spec/engine-config.ts";
import type { Output } from "./output.ts";
import { type JsonSchema, type Structural, structural } from "./structural.ts";

const toStructuralSchema = (schema: z.ZodType) =>
  structural(z.toJSONSchema(schema, { target: "openapi-3.0", io: "input" }) as JsonSchema);

/**
 * The names of member pods, PVCs and hosts are derived from the cluster name, and must be valid DNS labels including
 * their suffixes.
 */
const nameRule = {
  rule: `self.metadata.name.size() <= ${maxNameLength} && self.metadata.name.matches('${namePattern}')`,
  message: `metadata.name must have at most ${maxNameLength} characters, begin with a letter a-z, hold only a-z, 0-9 and "-", and not end with "-": names of pods and hosts are made from it`,
};

/** Returns the schema of the whole JetCluster object. */
export function jetClusterSchema(): Structural {
  return {
    type: "object",
    description:
      "A Hazelcast Jet cluster. The operator keeps the number of members odd and preserves the state of streaming jobs.",
    required: ["spec"],
    properties: {
      apiVersion: { type: "string", description: `Always ${group}/${version}.` },
      kind: { type: "string", description: `Always ${kind}.` },
      metadata: { type: "object" },
      spec: toStructuralSchema(jetClusterSpec),
      // The default prevents kstatus (Flux, Helm) from treating a JetCluster as ready before an operator has reconciled
      // it.
      status: { ...toStructuralSchema(jetClusterStatus), default: { observedGeneration: -1 } },
    },
    "x-kubernetes-validations": [nameRule, ...ownedKeyAgreementRules],
  };
}

/** The columns of `kubectl get jet`. */
export const printerColumns = [
  { name: "Replicas", type: "integer", jsonPath: ".spec.replicas", description: "The desired number of members." },
  { name: "Ready", type: "integer", jsonPath: ".status.readyMembers", description: "The number of ready members." },
  { name: "State", type: "string", jsonPath: ".status.clusterState", description: "The engine's cluster state." },
  {
    name: "Quorum",
    type: "string",
    jsonPath: ".status.quorumSummary",
    description: "The number of live members, out of the cluster size on which the quorum is based.",
  },
  {
    name: "Jobs",
    type: "string",
    jsonPath: ".status.jobsSummary",
    description: "The number of running jobs, out of all active jobs.",
  },
  {
    name: "Status",
    type: "string",
    jsonPath: '.status.conditions[?(@.type=="Ready")].reason',
    description: "The reason of the Ready condition.",
  },
  { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp", description: "Time since creation." },
];

/** Prevents GitOps tools from pruning the CRD, because deleting it deletes every JetCluster. */
const neverPruned = {
  "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
  "kustomize.toolkit.fluxcd.io/prune": "disabled",
};

/**
 * Returns the CustomResourceDefinition. It is not in the category `all`, so that `kubectl delete all --all` does not
 * delete clusters.
 */
export function customResourceDefinition() {
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}`, annotations: neverPruned },
    spec: {
      group,
      scope: "Namespaced",
      names: { kind, listKind: `${kind}List`, plural, singular: "jetcluster", shortNames: ["jet"] },
      versions: [
        {
          name: version,
          served: true,
          storage: true,
          additionalPrinterColumns: printerColumns,
          subresources: {
            status: {},
            scale: {
              specReplicasPath: ".spec.replicas",
              statusReplicasPath: ".status.replicas",
              labelSelectorPath: ".status.selector",
            },
          },
          schema: { openAPIV3Schema: jetClusterSchema() },
        },
      ],
    },
  };
}

function crdYaml(): string {
  const body = stringify(customResourceDefinition(), { lineWidth: 0, aliasDuplicateObjects: false });
  return `# Made from src/api by \`npm run generate\`; edit that.\n${body}`;
}

const fileName = `${group}_${plural}.yaml`;
export const crdOutputs: readonly Output[] = [
  { file: `crds/${fileName}`, content: crdYaml },
  { file: `charts/jet-operator/crds/${fileName}`, content: crdYaml },
];
