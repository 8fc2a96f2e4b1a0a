import type { JetClusterSpecInput } from "../../../../../src/api/jetcluster/jet-cluster.ts";
import type { JetJobSpecInput } from "../../../../../src/api/jetjob/jet-job.ts";
import { jetJobKind } from "../../../../../src/api/jetjob/labels-annotations-and-names.ts";
import { spec as jetJobSpec } from "../../../../../src/api/jetjob/spec.ts";
import type { HelperContext, PrepareTask } from "../../../../../src/jetjob/core/desired/helper-inputs.ts";
import { programOf } from "../../../../../src/jetjob/core/model/program.ts";
import { desiredContext } from "../../../jetcluster/core/desired/desired-fixture.ts";

export interface PreparationCase {
  readonly spec: Omit<JetJobSpecInput, "cluster">;
  readonly name?: string;
  readonly attempt?: number;
  readonly cluster?: JetClusterSpecInput;
  readonly version?: string;
  readonly uploadLimit?: PrepareTask["uploadLimit"];
}

/** Builds the inputs of a preparation pod for the JetJob `fraud` on the cluster `orders`, with the schemas' defaults. */
export function preparationInputs(given: PreparationCase): [HelperContext, PrepareTask] {
  const { name = "fraud", attempt = 3, cluster = {}, version = "5.7.0" } = given;
  const spec = jetJobSpec.parse({ cluster: "orders", ...given.spec });
  const metadata = { name, namespace: "shop", uid: `uid-of-${name}`, resourceVersion: "9", generation: 1 };
  const job = { apiVersion: jetJobKind.apiVersion, kind: jetJobKind.kind, metadata, spec };
  return [
    { job, cluster: desiredContext({ spec: cluster, version }), clusterName: "orders" },
    { task: "prepare", attempt, program: programOf(spec), uploadLimit: given.uploadLimit },
  ];
}

/** Expands `$(NAME)` and `$$` as the kubelet does in commands, arguments and values of variables. */
export function expandLikeKubelet(text: string, variables: Readonly<Record<string, string>>): string {
  return text.replace(/\$\$|\$\(([^)]*)\)/g, (found, name?: string) =>
    name === undefined ? "$" : Object.hasOwn(variables, name) ? (variables[name] ?? "") : found,
  );
}
