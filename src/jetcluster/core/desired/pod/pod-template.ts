import type { V1Affinity, V1PodSpec, V1PodTemplateSpec, V1TopologySpreadConstraint } from "@kubernetes/client-node";
import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { annotation, childNames, label } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { contentHash } from "../../../../lib/hash.ts";
import type { PodPart } from "../../../../lib/pod-template-fragment.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { secretsPart } from "../engine-config/inject-config-secrets.ts";
import { ipFamilyAnnotations } from "../engine-config/ip-family-settings.ts";
import { engineFiles } from "../engine-config/render-config-files.ts";
import { podAnnotations, podLabels, selectorLabels } from "../labels-annotations-and-owner.ts";
import { terminationGraceSeconds } from "../member-timeouts.ts";
import { identityPart } from "../service-account.ts";
import { filesToHash, hasSettingsFile, settingsFileName } from "../settings/settings-file.ts";
import { memberTlsPart } from "../tls/mount-tls-files.ts";
import { engineContainer } from "./engine-container.ts";
import { defaultMemberId, passwdPart } from "./mount-etc-passwd.ts";
import { memberClassesPart } from "./mount-operator-java-classes.ts";
import { classPathParts } from "./mount-user-class-path.ts";
import { podAdmission } from "./shared-scheduling-and-security.ts";
import { podOverrides, userContainers, withEngineOverrides } from "./user-pod-template-overrides.ts";
import { volumes } from "./volumes.ts";
import { placementPart } from "./wait-for-zone-and-address.ts";

/**
 * Builds the template of the member pods. It is annotated with its own hash, so that each pod shows which template it
 * was created from.
 */
export function podTemplate(context: DesiredContext): V1PodTemplateSpec {
  const template = templateWithoutHash(context);
  return {
    ...template,
    metadata: {
      ...template.metadata,
      annotations: { ...template.metadata?.annotations, [annotation.templateHash]: hashWithFiles(template, context) },
    },
  };
}

/**
 * Returns the hash of the pod template and the configuration files. The files are included because members read most
 * of their content only at startup. If the hash differs from the one on the StatefulSet, the template is pending.
 */
export function templateHash(context: DesiredContext): string {
  return hashWithFiles(templateWithoutHash(context), context);
}

function hashWithFiles(template: V1PodTemplateSpec, context: DesiredContext): string {
  return contentHash({ template, files: filesToHash(context) });
}

function templateWithoutHash(context: DesiredContext): V1PodTemplateSpec {
  const parts = [
    memberClassesPart(context),
    ...classPathParts(context),
    secretsPart(context),
    placementPart(context),
    identityPart(context),
    passwdPart(context),
    memberTlsPart(context),
  ].filter((part) => part !== undefined);
  const spec = podSpec(context, parts);
  const partAnnotations = Object.assign({}, ...parts.map((part) => part.annotations));
  const annotations = {
    ...safeToEvictAnnotation(spec),
    ...podAnnotations(context),
    ...partAnnotations,
    ...ipFamilyAnnotations(context),
  };
  return { metadata: { labels: podLabels(context), annotations }, spec };
}

/**
 * Marks the scratch volumes as safe to lose. Otherwise Cluster Autoscaler does not remove a node that runs a pod with
 * local volumes.
 */
function safeToEvictAnnotation({ volumes: all = [] }: V1PodSpec) {
  const scratch = all.filter(({ emptyDir }) => emptyDir).map(({ name }) => name);
  return { "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes": scratch.join(",") };
}

/**
 * Merges three layers, in order of increasing precedence: the operator's defaults, `spec.podTemplate`, and the other
 * fields of the spec.
 */
function podSpec(context: DesiredContext, parts: readonly PodPart[]): V1PodSpec {
  const { spec, metadata } = context.cluster;
  const names = childNames(metadata.name);
  const overrides = podOverrides(spec);
  return {
    serviceAccountName: names.serviceAccount,
    automountServiceAccountToken: false,
    ...overrides,
    // Otherwise a Service named `hz` would add environment variables that the engine reads as configuration.
    enableServiceLinks: false,
    terminationGracePeriodSeconds: terminationGraceSeconds(spec),
    ...podAdmission(spec).podSpec,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: defaultMemberId,
      runAsGroup: defaultMemberId,
      fsGroup: defaultMemberId,
      fsGroupChangePolicy: "OnRootMismatch",
      seccompProfile: { type: "RuntimeDefault" },
      ...overrides.securityContext,
      ...spec.podSecurityContext,
    },
    ...scheduling(context),
    ...containers(context, parts),
    volumes: [
      ...volumes(names.config, [
        ...Object.keys(engineFiles(context)),
        ...(hasSettingsFile(context) ? [settingsFileName] : []),
      ]),
      ...parts.flatMap((part) => part.volumes ?? []),
      ...(overrides.volumes ?? []),
    ],
  };
}

/**
 * The engine container comes first, so that kubectl uses it by default. The user's init containers run before the
 * operator's, because one of them may be a proxy that a download needs.
 */
function containers(
  context: DesiredContext,
  parts: readonly PodPart[],
): Pick<V1PodSpec, "containers" | "initContainers"> {
  const { spec } = context.cluster;
  const overrides = podOverrides(spec);
  const engine = engineContainer(context, parts);
  const inherited = ["image", "imagePullPolicy", "resources", "securityContext", "terminationMessagePolicy"];
  const engineDefaults = Object.fromEntries(Object.entries(engine).filter(([field]) => inherited.includes(field)));
  const partContainers = (kind: "initContainers" | "sidecars") =>
    parts.flatMap((part) => part[kind] ?? []).map((container) => ({ ...engineDefaults, ...container }));
  const initContainers = [...userContainers(overrides.initContainers), ...partContainers("initContainers")];
  return {
    ...(initContainers.length > 0 && { initContainers }),
    containers: [
      withEngineOverrides(engine, spec),
      ...partContainers("sidecars"),
      ...userContainers(overrides.containers),
    ],
  };
}

/** Spreads members across the available nodes and zones, unless the spec overrides this. */
function scheduling(context: DesiredContext): Partial<V1PodSpec> {
  const { spec } = context.cluster;
  const overrides = podOverrides(spec);
  const { affinity, topologySpreadConstraints } = spec.scheduling ?? {};
  const ownAffinity = { ...overrides.affinity, ...affinity };
  const spread = topologySpreadConstraints ?? overrides.topologySpreadConstraints ?? defaultSpread(spec, ownAffinity);
  const preferences = spread ? [nodePreference] : [nodePreference, zonePreference];
  return {
    // Merge the affinities, so that setting a node affinity keeps the default pod anti-affinity.
    affinity: { ...antiAffinity(context, preferences), ...ownAffinity },
    ...(spread && {
      topologySpreadConstraints: spread.map((constraint) => ({
        labelSelector: { matchLabels: selectorLabels(context) },
        ...constraint,
      })) as V1TopologySpreadConstraint[],
    }),
  };
}

/**
 * The scheduler weighs a spread constraint as much as all anti-affinity, so it can put two members on one node to even
 * out the zones. Where possible, the zones are therefore a weaker term of the anti-affinity instead.
 */
function defaultSpread({ zoneAware }: JetClusterSpec, ownAffinity: { readonly podAntiAffinity?: unknown }) {
  if (zoneAware) return [requiredZoneSpread];
  return ownAffinity.podAntiAffinity ? [preferredZoneSpread] : undefined;
}

const nodePreference = { weight: 100, topologyKey: "kubernetes.io/hostname" };
const zonePreference = { weight: 30, topologyKey: label.zone };

function antiAffinity(context: DesiredContext, preferences: readonly (typeof nodePreference)[]): V1Affinity {
  const labelSelector = { matchLabels: selectorLabels(context) };
  const terms = preferences.map(({ weight, topologyKey }) => ({
    weight,
    podAffinityTerm: { topologyKey, labelSelector },
  }));
  return { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: terms } };
}

const preferredZoneSpread = { maxSkew: 1, topologyKey: label.zone, whenUnsatisfiable: "ScheduleAnyway" };

/**
 * With `zoneAware`, an even spread is required, because each zone holds the same share of the data. Taints are honored,
 * so that the members of a failed zone, whose nodes are tainted, can be scheduled elsewhere.
 */
const requiredZoneSpread = { ...preferredZoneSpread, whenUnsatisfiable: "DoNotSchedule", nodeTaintsPolicy: "Honor" };
