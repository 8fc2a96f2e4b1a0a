import type { KindDescriptor, PrinterColumn, ReferencePage } from "../common/kind-descriptor-types.ts";
import { ageColumn, nameRule, readyReasonColumn } from "../common/shared-descriptor-parts.ts";
import { maxNameLength } from "../common/validation-limits.ts";
import { jetJobKind, jobChildNames, snapshotCopyName } from "./labels-annotations-and-names.ts";
import { spec } from "./spec.ts";
import { status } from "./status.ts";

/** The names of helper Jobs are derived from the JetJob's name, and must be label values including their suffixes. */
const validName = nameRule(
  `metadata.name must have at most ${maxNameLength} characters, begin with a letter a-z, ` +
    `contain only a-z, 0-9 and "-", and not end with "-": the names of helper pods are derived from it`,
);

/** The columns of `kubectl get jj`. */
const printerColumns: readonly PrinterColumn[] = [
  { name: "Cluster", type: "string", jsonPath: ".spec.cluster", description: "The JetCluster that runs the job." },
  { name: "Phase", type: "string", jsonPath: ".status.phase", description: "The phase of the JetJob." },
  { name: "Status", type: "string", jsonPath: ".status.jobStatus", description: "The job's status in Hazelcast." },
  { name: "Revision", type: "integer", jsonPath: ".status.revision", description: "The current revision." },
  {
    name: "Restarts",
    type: "integer",
    jsonPath: ".status.restarts",
    description: "How often this revision was resumed after a failure.",
  },
  readyReasonColumn("Reason"),
  { name: "Data", type: "string", jsonPath: ".status.flow.state", description: "Whether data flows through the job." },
  ageColumn,
  {
    name: "In",
    type: "integer",
    jsonPath: ".status.flow.items.in",
    description: "Items read, with -o wide.",
    priority: 1,
  },
  {
    name: "Out",
    type: "integer",
    jsonPath: ".status.flow.items.out",
    description: "Items written, with -o wide.",
    priority: 1,
  },
  {
    name: "Last error",
    type: "string",
    jsonPath: ".status.lastError.message",
    description: "The most recent failure, with -o wide.",
    priority: 1,
  },
];

const names = jobChildNames("<name>");

const reference: ReferencePage = {
  file: "docs/reference/jetjob.md",
  introduction:
    "It needs exactly one of `spec.jar` and `spec.sql`. " +
    "Fields are optional unless they are marked as required. " +
    "The API server rejects an invalid object with a message that names the field. " +
    "The [JetCluster API reference](jetcluster.md) describes the cluster that runs the job.",
  example: `metadata:
  name: fraud
spec:
  cluster: orders
  jar:
    image: registry.example.com/fraud:1.4
    path: /jobs/fraud.jar
    arguments: ["--threshold", "0.9"]
  config:
    processingGuarantee: ExactlyOnce
    splitBrainProtection: true`,
  children: {
    title: "Objects of a job",
    introduction:
      "The operator creates these objects. The Kubernetes objects are deleted with the JetJob. " +
      "The job and its snapshot copies in Hazelcast are deleted too, if `status.inEffect.deletionPolicy` is `Cancel`. " +
      "With `Retain`, the ConfigMap with the operator's record stays too.",
    objects: [
      ["ConfigMap with the operator's record of revisions and of the rollout in progress", names.ledger],
      ["ConfigMap with the classes that run `main` in the preparation pod", names.launcher],
      ["Job that prepares a revision", names.helperJob("prepare", "<attempt>")],
      ["Job that copies the last snapshot", names.helperJob("copy", "<attempt>")],
      ["Job in Hazelcast", "<name>"],
      ["Exported snapshot from which a revision starts", snapshotCopyName("<name>", 0).replace("0", "<revision>")],
      ["Exported snapshot that `kubectl jet snapshot` makes", "<name>.<label>"],
    ],
  },
};

export const jetJobDescriptor: KindDescriptor = {
  names: jetJobKind,
  description:
    "A streaming job in a JetCluster. The operator submits it, and upgrades it from its last snapshot when the spec changes.",
  spec,
  status,
  rules: [validName],
  printerColumns,
  reference,
};
