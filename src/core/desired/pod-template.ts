import type { V1Affinity, V1PodSpec, V1PodTemplateSpec, V1TopologySpreadConstraint } from "@kubernetes/client-node";
import { annotation, childNames, label } from "../../api/names.ts";
import { classPathParts } from "./class-path.ts";
import { secretsPart } from "./config-secrets.ts";
import { engineContainer } from "./container.ts";
import type { DesiredContext } from "./context.ts";
import { engineFiles } from "./engine-config.ts";
import { givenContainers, givenPod, withGivenEngine } from "./given-pod.ts";
import { hashOf } from "./hash.ts";
import { ipFamilyAnnotations } from "./ip-family.ts";
import { memberClassesPart } from "./member-classes.ts";
import { podAnnotations, podLabels, selectorLabels } from "./metadata.ts";
import { defaultMemberId, passwdPart } from "./passwd.ts";
import { placementPart } from "./placement.ts";
import { podAdmission } from "./pod-admission.ts";
import type { PodPart } from "./pod-part.ts";
import { identityPart } from "./service-account.ts";
import { terminationGraceOf } from "./timeouts.ts";
import { volumes } from "./volumes.ts";

/** What every member's pod is made from. Its hash is in its annotation, so that a pod tells which template it has. */
export function podTemplate(context: DesiredContext): V1PodTemplateSpec {
  const template = bareTemplate(context);
  return {
    ...template,
    metadata: {
      ...template.metadata,
      annotations: { ...template.metadata?.annotations, [annotation.templateHash]: hashWithFiles(template, context) },
    },
  };
}

/**
 * Hash of the template and of the configuration files, which only members started after a change read. Differs from
 * the one on the StatefulSet = the template is pending.
 */
export function templateHash(context: DesiredContext): string {
  return hashWithFiles(bareTemplate(context), context);
}

function hashWithFiles(template: V1PodTemplateSpec, context: DesiredContext): string {
  return hashOf({ template, files: engineFiles(context) });
}

function bareTemplate(context: DesiredContext): V1PodTemplateSpec {
  const parts = [
    memberClassesPart(context),
    ...classPathParts(context),
    secretsPart(context),
    placementPart(context),
    identityPart(context),
    passwdPart(context),
  ].filter((part) => part !== undefined);
  const spec = podSpec(context, parts);
  const ofParts = Object.assign({}, ...parts.map((part) => part.annotations));
  const annotations = { ...mayMove(spec), ...podAnnotations(context), ...ofParts, ...ipFamilyAnnotations(context) };
  return { metadata: { labels: podLabels(context), annotations }, spec };
}

/** Cluster Autoscaler removes no node that has a pod with local volumes, unless it is told that nothing is lost with them. */
function mayMove({ volumes: all = [] }: V1PodSpec) {
  const scratch = all.filter(({ emptyDir }) => emptyDir).map(({ name }) => name);
  return { "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes": scratch.join(",") };
}

/** Three layers: our defaults, `spec.podTemplate`, and the other fields of the spec. */
function podSpec(context: DesiredContext, parts: readonly PodPart[]): V1PodSpec {
  const { spec, metadata } = context.cluster;
  const names = childNames(metadata.name);
  const given = givenPod(spec);
  return {
    serviceAccountName: names.serviceAccount,
    automountServiceAccountToken: false,
    ...given,
    // A Service called HZ would otherwise put variables into the environment that the engine takes for configuration.
    enableServiceLinks: false,
    terminationGracePeriodSeconds: terminationGraceOf(spec),
    ...podAdmission(spec).podSpec,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: defaultMemberId,
      runAsGroup: defaultMemberId,
      fsGroup: defaultMemberId,
      fsGroupChangePolicy: "OnRootMismatch",
      seccompProfile: { type: "RuntimeDefault" },
      ...given.securityContext,
      ...spec.podSecurityContext,
    },
    ...scheduling(context),
    ...containers(context, parts),
    volumes: [
      ...volumes(names.config, Object.keys(engineFiles(context))),
      ...parts.flatMap((part) => part.volumes ?? []),
      ...(given.volumes ?? []),
    ],
  };
}

/** The engine first: it is the one that kubectl means. The user's init containers before ours: one may be the proxy that a download needs. */
function containers(
  context: DesiredContext,
  parts: readonly PodPart[],
): Pick<V1PodSpec, "containers" | "initContainers"> {
  const { spec } = context.cluster;
  const given = givenPod(spec);
  const engine = engineContainer(context, parts);
  const inherited = ["image", "imagePullPolicy", "resources", "securityContext", "terminationMessagePolicy"];
  const likeEngine = Object.fromEntries(Object.entries(engine).filter(([field]) => inherited.includes(field)));
  const ours = (kind: "initContainers" | "sidecars") =>
    parts.flatMap((part) => part[kind] ?? []).map((container) => ({ ...likeEngine, ...container }));
  const initContainers = [...givenContainers(given.initContainers), ...ours("initContainers")];
  return {
    ...(initContainers.length > 0 && { initContainers }),
    containers: [withGivenEngine(engine, spec), ...ours("sidecars"), ...givenContainers(given.containers)],
  };
}

/** Members apart from each other, as far as there are nodes and zones for it, unless the spec says otherwise. */
function scheduling(context: DesiredContext): Partial<V1PodSpec> {
  const { spec } = context.cluster;
  const given = givenPod(spec);
  const { affinity, topologySpreadConstraints } = spec.scheduling ?? {};
  const spread = topologySpreadConstraints ??
    given.topologySpreadConstraints ?? [spec.zoneAware ? evenlyOverZones : overZones];
  return {
    // To choose nodes says nothing of who else is there.
    affinity: { ...apart(context), ...given.affinity, ...affinity },
    topologySpreadConstraints: spread.map((constraint) => ({
      labelSelector: { matchLabels: selectorLabels(context) },
      ...constraint,
    })) as V1TopologySpreadConstraint[],
  };
}

function apart(context: DesiredContext): V1Affinity {
  const podAffinityTerm = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: { matchLabels: selectorLabels(context) },
  };
  return { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] } };
}

const overZones = { maxSkew: 1, topologyKey: label.zone, whenUnsatisfiable: "ScheduleAnyway" };

/** A must, as each zone holds the same share of the data. The nodes of a zone that has failed are tainted: its members come back elsewhere. */
const evenlyOverZones = { ...overZones, whenUnsatisfiable: "DoNotSchedule", nodeTaintsPolicy: "Honor" };
