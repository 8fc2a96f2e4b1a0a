import type { KindDescriptor, PrinterColumn } from "../common/kind-descriptor-types.ts";
import { ageColumn, nameRule, readyReasonColumn } from "../common/shared-descriptor-parts.ts";
import { maxNameLength } from "../common/validation-limits.ts";
import { jetClusterSpec, jetClusterStatus } from "./jet-cluster.ts";
import { jetClusterKind } from "./labels-annotations-and-names.ts";
import { suspendedUntilCopied } from "./migration.ts";
import { referencePage } from "./reference-page-text.ts";
import { ownedKeyAgreementRules } from "./spec/engine-config.ts";

/**
 * The names of member pods, PVCs and hosts are derived from the cluster name, and must be valid DNS labels including
 * their suffixes.
 */
const validName = nameRule(
  `metadata.name must have at most ${maxNameLength} characters, begin with a letter a-z, ` +
    `contain only a-z, 0-9 and "-", and not end with "-": pod and host names are derived from it`,
);

/** The columns of `kubectl get jet`. */
const printerColumns: readonly PrinterColumn[] = [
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
  readyReasonColumn("Status"),
  ageColumn,
];

export const jetClusterDescriptor: KindDescriptor = {
  names: jetClusterKind,
  description:
    "A Hazelcast Jet cluster. The operator keeps the number of members odd and preserves the state of streaming jobs.",
  spec: jetClusterSpec,
  status: jetClusterStatus,
  rules: [validName, ...ownedKeyAgreementRules, suspendedUntilCopied],
  printerColumns,
  scale: {
    specReplicasPath: ".spec.replicas",
    statusReplicasPath: ".status.replicas",
    labelSelectorPath: ".status.selector",
  },
  reference: referencePage,
};
