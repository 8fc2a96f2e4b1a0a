import * as z from "zod";
import { annotationMap, atomic, listMap, type Rule, rules, text } from "./fields.ts";
import { engineContainerName, ownPrefix, port } from "./names.ts";
import { metadataOfPods } from "./pod.ts";

/** Open, as pods gain fields with each Kubernetes: named here is only what a rule looks at. The API server judges the rest in the StatefulSet. */
const open = { maxProperties: 64 };

const forbidden = (rule: string, message: string): Rule => ({ rule, message, reason: "FieldValueForbidden" });
const asInPod = "As in a pod.";
const anyObject = z.looseObject({}).meta(open);
const anyText = z.string().max(4_096);
const listOf = (item: z.ZodType) => z.array(item).max(256).meta(atomic);

/** Fields that are the operator's, each with what to do instead. */
type Owned = Readonly<Record<string, readonly [schema: z.ZodType, instead: string]>>;

const named = "a member is found by the name of its pod";
const stays = "a member runs until the operator ends it";

export const ownedOfPod: Owned = {
  hostname: [anyText, named],
  subdomain: [anyText, named],
  hostNetwork: [z.boolean(), "no NetworkPolicy could keep clients out; use spec.externalAccess"],
  restartPolicy: [anyText, stays],
  activeDeadlineSeconds: [z.int(), stays],
  enableServiceLinks: [z.boolean(), "the engine would take such variables for its configuration"],
};

const starts = "the operator starts the engine; use spec.jvm.options, or an init container";
const tells = "status tells from it why the engine ended";

export const ownedOfEngine: Owned = {
  image: [anyText, "use spec.image, or give a sidecar another name"],
  imagePullPolicy: [anyText, "use spec.image.pullPolicy"],
  command: [listOf(z.string().max(65_536)), starts],
  args: [listOf(z.string().max(65_536)), starts],
  env: [listOf(anyObject), "use spec.env"],
  resources: [anyObject, "use spec.resources"],
  restartPolicy: [anyText, stays],
  terminationMessagePath: [anyText, tells],
  terminationMessagePolicy: [anyText, tells],
};

/** Without a type: nothing but rules reads them. */
function fieldsOf(owned: Owned, describe: (instead: string) => string): Record<never, never> {
  return Object.fromEntries(
    Object.entries(owned).map(([field, [schema, instead]]) => [
      field,
      schema.describe(describe(instead)).exactOptional(),
    ]),
  );
}

const handlers = ["exec", "httpGet", "tcpSocket", "grpc"];
const probes = ["startupProbe", "livenessProbe", "readinessProbe"];
const probe = z
  .looseObject<Record<never, never>>(
    Object.fromEntries(handlers.map((handler) => [handler, anyObject.describe(asInPod).exactOptional()])),
  )
  .meta({ ...open, description: "As in a pod. Of `engine` only times and thresholds." })
  .exactOptional();

/** Directories that the engine needs, those above them, and all that is in the operator's own. */
const enginePaths =
  "^/(((etc|var|opt|tmp|usr|bin|lib)|opt/hazelcast(-jet)?(/(bin|lib|config|logs))?)/?|((etc|var)/hazelcast|opt/jet-operator)(/.*)?)?$";

const isEngine = `self.name == '${engineContainerName}'`;
const notOurs = forbidden(
  `!self.name.startsWith('${ownPrefix}')`,
  `names that begin with ${ownPrefix} belong to the operator`,
);
const name = text(63, "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$");

const mount = z
  .looseObject({
    name: name.describe("Name of the volume."),
    mountPath: text(256, "^(/\\.?[^/.][^/]*)*/?$").describe("An absolute path without `.` and `..`."),
  })
  .meta(open);

const containerPort = z
  .looseObject({
    name: text(15).describe(asInPod).exactOptional(),
    containerPort: z.int().min(1).max(65_535).describe(asInPod),
  })
  .meta({
    ...open,
    ...rules(
      forbidden(
        `self.containerPort != ${port.member} && !(has(self.name) && self.name in ['member', 'metrics'])`,
        `port ${port.member} and the names member and metrics are the engine's: choose another`,
      ),
    ),
  });

const container = z
  .looseObject({
    name: name.describe("`engine` adds to the member's own container; any other name is a sidecar."),
    ...fieldsOf(ownedOfEngine, (instead) => `Not of \`engine\`: ${instead}.`),
    ...{ startupProbe: probe, livenessProbe: probe, readinessProbe: probe },
    ports: z
      .array(containerPort)
      .max(32)
      .meta({ ...atomic, description: "As in a pod. Admit their clients by a NetworkPolicy of your own." })
      .exactOptional(),
    volumeMounts: z
      .array(mount)
      .max(32)
      .meta({ ...atomic, description: asInPod })
      .exactOptional(),
  })
  .meta({
    ...open,
    ...rules(
      notOurs,
      {
        rule: `${isEngine} || has(self.image)`,
        message: `a sidecar needs an image; the member's own container is called ${engineContainerName}`,
      },
      ...Object.entries(ownedOfEngine).map(([field, [, instead]]) =>
        forbidden(
          `!(${isEngine} && has(self.${field}))`,
          `${field} of the container engine belongs to the operator: ${instead}`,
        ),
      ),
      ...probes.map((field) =>
        forbidden(
          `!(${isEngine} && has(self.${field}) && (${handlers.map((handler) => `has(self.${field}.${handler})`).join(" || ")}))`,
          `${field} of the container engine: what it asks belongs to the operator; give only times and thresholds`,
        ),
      ),
      {
        ...forbidden(
          `!(${isEngine} && has(self.volumeMounts) && self.volumeMounts.exists(m, m.mountPath.matches('${enginePaths}')))`,
          "a mount would hide a directory of the engine: choose another mountPath, or use spec.classPath for jars",
        ),
        messageExpression: `'a mount would hide a directory of the engine at %s: choose another mountPath, or use spec.classPath for jars'.format([self.volumeMounts.filter(m, m.mountPath.matches('${enginePaths}'))[0].mountPath])`,
      },
    ),
  });

const initContainer = z.looseObject({ name: name.describe(asInPod), image: anyText.describe(asInPod) }).meta({
  ...open,
  ...rules(notOurs, forbidden(`!(${isEngine})`, "engine is the name of the member's own container: choose another")),
});

const volume = z.looseObject({ name: name.describe(asInPod) }).meta({
  ...open,
  ...rules(
    notOurs,
    forbidden(
      "!(self.name in ['config', 'tmp', 'logs', 'data'])",
      "the volumes config, tmp, logs and data belong to the operator: choose another name",
    ),
  ),
});

const byName = <T extends z.ZodType>(item: T, max: number, description: string) =>
  z
    .array(item)
    .max(max)
    .meta({ ...listMap("name"), description })
    .exactOptional();

const podSpec = z
  .looseObject({
    containers: byName(
      container,
      16,
      "Sidecars, and additions to `engine`: volumeMounts, envFrom, lifecycle, ports, thresholds of probes. One without a securityContext runs without capabilities.",
    ),
    initContainers: byName(
      initContainer,
      16,
      "They run before the operator's own. With restartPolicy Always one is a sidecar that outlives the engine.",
    ),
    volumes: byName(volume, 64, "Volumes beside the operator's own."),
    terminationGracePeriodSeconds: z
      .int()
      .min(120)
      .max(86_400)
      .describe("Absent: 660. A member that leaves has a minute less to hand over its partitions.")
      .exactOptional(),
    ...fieldsOf(ownedOfPod, (instead) => `Not allowed: ${instead}.`),
  })
  .meta({
    ...open,
    description:
      "Any field of a pod's spec. One that Kubernetes does not know is named in status, and no pod gets the template.",
    ...rules(
      ...Object.entries(ownedOfPod).map(([field, [, instead]]) =>
        forbidden(`!has(self.${field})`, `podTemplate.spec.${field} belongs to the operator: ${instead}`),
      ),
    ),
  });

export const podTemplate = z
  .object({ metadata: metadataOfPods("podTemplate.metadata").exactOptional(), spec: podSpec.exactOptional() })
  .describe(
    "Whatever else a member's pod is to have. It replaces the operator's defaults; other fields of this spec win over it; what belongs to the operator is refused by name. The namespace's Pod Security level judges the result. A change restarts members one by one.",
  );

export const serviceAccount = z
  .object({ annotations: annotationMap("Annotations by key, such as those of a cloud identity.").exactOptional() })
  .describe(
    "The ServiceAccount that the operator makes for the members; for one of your own see podTemplate.spec.serviceAccountName. A change restarts members one by one, because an identity is given to a pod when it is made.",
  );
