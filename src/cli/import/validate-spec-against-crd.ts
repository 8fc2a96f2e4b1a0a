import { toJSONSchema } from "zod";
import { labelKey } from "../../api/common/reusable-field-schemas.ts";
import { jetClusterSpec } from "../../api/jetcluster/jet-cluster.ts";
import { engineContainerName, operatorNamePrefix, port } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { Draft } from "./draft-spec-with-notes.ts";
import { checkAgainstSchema, compile } from "./validate-and-repair-by-schema.ts";
import { asList, asTree, type Tree } from "./yaml-tree.ts";

/**
 * Checks the finished spec as the API server would: against the CRD's schema, and against those CEL rules that an
 * import can break.
 */
export function checkSpec(draft: Draft): void {
  const describe = (path: string) => draft.describe(path);
  checkAgainstSchema(draft.spec, { validate: compile(specSchema()), owner: "a JetCluster", describe }, draft);
  const problems = [...keyProblems(draft), ...itemProblems(draft), ...valueProblems(draft)];
  for (const [field, text] of problems) draft.note("error", describe(field), text);
}

function specSchema() {
  const schema = toJSONSchema(jetClusterSpec, {
    target: "draft-7",
    io: "input",
    override({ jsonSchema: node }) {
      // kubectl rejects unknown fields.
      if (node.type === "object" && node.additionalProperties === undefined) node.additionalProperties = false;
      if (node.propertyNames !== undefined) delete node.propertyNames;
    },
  });
  return withoutNullable(schema);
}

/** `nullable` is OpenAPI, not JSON Schema, and the spec has no nulls at this point. The CRD's own schema must keep it. */
function withoutNullable(schema: object): Tree {
  return JSON.parse(JSON.stringify(schema, (key, value) => (key === "nullable" ? undefined : value)));
}

type Problem = readonly [field: string, text: string];

const labelMaps = [
  ...["podMetadata.labels", "podMetadata.annotations", "service.annotations", "serviceAccount.annotations"],
  ...["externalAccess.annotations", "scheduling.nodeSelector", "resources.requests", "resources.limits"],
];

function keyProblems(draft: Draft): Problem[] {
  const keysOf = (field: string) => Object.keys(asTree(draft.get(field)));
  const label = labelKey();
  return [
    ...labelMaps.flatMap((field) =>
      keysOf(field)
        .filter((key) => !label.safeParse(key).success)
        .map((key): Problem => [field, `the key "${key}" must be a name such as team or example.com/team`]),
    ),
    ...keysOf("config.properties")
      .filter((key) => !/^[\w.-]{1,256}$/.test(key))
      .map(
        (key): Problem => ["config.properties", `the name "${key}" may only have letters, digits, ".", "_" and "-"`],
      ),
  ];
}

interface ItemRule {
  readonly fields: readonly string[];
  readonly text: string;
  isBroken(item: Tree, earlier: readonly Tree[]): boolean;
}

const containers = ["podTemplate.spec.containers", "podTemplate.spec.initContainers"];
const isEnginePort = ({ name, containerPort }: Tree) =>
  containerPort === port.member || name === "member" || name === "metrics";

const itemRules: readonly ItemRule[] = [
  {
    fields: containers,
    text: `needs an image and a name that is not ${engineContainerName} and does not start with ${operatorNamePrefix}`,
    isBroken: ({ name, image }) =>
      String(name).startsWith(operatorNamePrefix) || (name === engineContainerName) !== (image === undefined),
  },
  {
    fields: [...containers, "imagePullSecrets"],
    text: "has the same name as an earlier item; names must be unique",
    isBroken: ({ name }, earlier) => earlier.some((item) => item["name"] === name),
  },
  {
    fields: ["podTemplate.spec.containers"],
    text: `uses port ${port.member} or the port name member or metrics, which are the engine's; choose another`,
    isBroken: ({ ports }) => asList(ports).map(asTree).some(isEnginePort),
  },
  {
    fields: ["scheduling.tolerations"],
    text: "needs a key, or the operator Exists",
    isBroken: ({ key, operator }) => key === undefined && operator !== "Exists",
  },
  {
    fields: ["scheduling.topologySpreadConstraints"],
    text: "has the same topologyKey and whenUnsatisfiable as an earlier item; keep one of them",
    isBroken: (item, earlier) =>
      earlier.some((other) => ["topologyKey", "whenUnsatisfiable"].every((key) => other[key] === item[key])),
  },
  {
    fields: ["env"],
    text: "needs either a value, or a valueFrom with exactly one source",
    isBroken: ({ value, valueFrom }) =>
      valueFrom !== undefined && (value !== undefined || Object.keys(asTree(valueFrom)).length !== 1),
  },
];

/** The maximum length of a list in the spec. The schema check has already reported any longer list. */
const maxItems = 64;

function itemProblems(draft: Draft): Problem[] {
  return itemRules.flatMap(({ fields, text, isBroken }) =>
    fields.flatMap((field) => {
      const items = asList(draft.get(field)).slice(0, maxItems).map(asTree);
      return items.flatMap((item, index): Problem[] =>
        isBroken(item, items.slice(0, index)) ? [[`${field}.${index}`, text]] : [],
      );
    }),
  );
}

function valueProblems(draft: Draft): Problem[] {
  const negative = ["resources.requests", "resources.limits"].flatMap((field) =>
    Object.entries(asTree(draft.get(field)))
      .filter(([, amount]) => String(amount).startsWith("-"))
      .map(([name, amount]): Problem => [`${field}.${name}`, `${amount} must not be negative`]),
  );
  const metricsPort = "monitoring.engineMetricsPort";
  if (draft.get(metricsPort) !== port.member) return negative;
  return [...negative, [metricsPort, `${port.member} is the members' own port; choose another`]];
}
