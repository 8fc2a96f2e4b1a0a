import type { V1Container, V1EnvVar, V1Probe } from "@kubernetes/client-node";
import { engineContainerName, port } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import type { PodPart } from "../../../../lib/pod-template-fragment.ts";
import { resourceRequirements } from "../../../../lib/pod-template-fragment.ts";
import { parseQuantity } from "../../../../lib/quantity.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { ipFamilyJvmOptions } from "../engine-config/ip-family-settings.ts";
import { isOwnedEnv, isOwnedJvmOption } from "../engine-config/operator-managed-settings.ts";
import { pingDetectorOptions } from "../engine-config/ping-detector.ts";
import { memberTimeouts } from "../member-timeouts.ts";
import { heapPercentOption, memoryLimitVariable } from "./jvm-heap-size.ts";
import { startCommand } from "./member-start-script.ts";
import { shorterDelayOptions } from "./shorten-engine-delays.ts";
import { engineOverrides } from "./user-pod-template-overrides.ts";
import { configDirectory, volumeMounts } from "./volumes.ts";
import { podAddressesVariable } from "./wait-for-own-address.ts";

export function engineContainer(context: DesiredContext, parts: readonly PodPart[]): V1Container {
  const { spec } = context.cluster;
  return {
    name: engineContainerName,
    image: engineImageReference(context),
    imagePullPolicy: spec.image?.pullPolicy ?? "IfNotPresent",
    command: startCommand(
      context,
      parts.flatMap((part) => part.classPath ?? []),
    ),
    env: environment(context),
    ports: [
      { name: "member", containerPort: port.member, protocol: "TCP" },
      { name: "metrics", containerPort: spec.monitoring.engineMetricsPort, protocol: "TCP" },
    ],
    ...probes(context),
    terminationMessagePolicy: "FallbackToLogsOnError",
    ...(spec.resources && { resources: resourceRequirements(spec.resources) }),
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ["ALL"] },
      ...spec.containerSecurityContext,
    },
    volumeMounts: [...volumeMounts(context), ...parts.flatMap((part) => part.mounts ?? [])],
  };
}

/** Returns the public image for the engine version, unless the spec names another image. */
export function engineImageReference({ cluster, engine, images }: DesiredContext): string {
  const { repository, tag, digest } = cluster.spec.image ?? {};
  const publicImages = {
    platform: { OpenSource: images.platform, Enterprise: images.platformEnterprise },
    jet: { OpenSource: images.jet, Enterprise: images.jetEnterprise },
  };
  const name = repository ?? publicImages[engine.line][engine.edition];
  const tagged = digest && !tag ? name : `${name}:${tag ?? engine.version}`;
  return digest ? `${tagged}@${digest}` : tagged;
}

/** The operator's variables come first, so that `$(NAME)` cannot expand a user's variable into them. */
function environment(context: DesiredContext): V1EnvVar[] {
  const { spec } = context.cluster;
  const platform = context.engine.line === "platform";
  const license = spec.licenseKeySecretRef;
  return [
    { name: "JAVA_OPTS", value: [...javaOptions(context), ...ipFamilyJvmOptions(context)].join(" ") },
    { name: "PROMETHEUS_PORT", value: String(spec.monitoring.engineMetricsPort) },
    memoryLimitVariable(),
    podAddressesVariable(),
    ...(platform ? [{ name: "HAZELCAST_CONFIG", value: `${configDirectory}/hazelcast.yaml` }] : []),
    ...(license
      ? [{ name: platform ? "HZ_LICENSEKEY" : "JET_LICENSE_KEY", valueFrom: { secretKeyRef: { ...license } } }]
      : []),
    // The cast is safe, because the API server has validated the value, and absent and undefined are the same in JSON.
    ...((spec.env ?? []) as V1EnvVar[]).filter(({ name }) => !isOwnedEnv(name)),
  ];
}

/**
 * Jet 4 deadlocks if starting jobs create caches on all of its generic threads, of which it has only half as many as
 * processors. It is a system property, so that both `config.properties` and `jvm.options` override it.
 */
const genericThreadsOption = "-Dhazelcast.operation.generic.thread.count=32";

/**
 * Returns the JVM options. The heap option is first, where `setMaxHeap` expects it. The paths of Jet 4.x's
 * configuration files are last, so that nothing overrides them.
 */
function javaOptions(context: DesiredContext): string[] {
  const { cluster, engine } = context;
  const { options } = cluster.spec.jvm;
  // The start scripts split options at whitespace, so one entry may hold several options.
  const userOptions = options
    .flatMap((option) => option.split(/\s+/))
    .filter((option) => option && !isOwnedJvmOption(option));
  const jetOptions = [
    // The 4.x image adds its default options in its own command, which the operator does not use.
    "-Djava.net.preferIPv4Stack=true",
    `-Dhazelcast.config=${configDirectory}/hazelcast.yaml`,
    `-Dhazelcast.jet.config=${configDirectory}/hazelcast-jet.yaml`,
  ];
  return [
    heapPercentOption(context),
    ...commonPoolOptions(cluster),
    ...shorterDelayOptions(context),
    ...(engine.line === "jet" ? [genericThreadsOption] : []),
    ...pingDetectorOptions(cluster.spec),
    ...userOptions,
    ...(engine.line === "jet" ? jetOptions : []),
  ];
}

/**
 * Sets the size of Java's common pool to two threads if the CPU limit is two or less. By default, the pool then has one
 * thread, and the engine starts a new thread for each response that it waits for, hundreds per second
 * (docs/design/members.md#common-pool). The operator does not know a node's processor count, so it relies on the limit.
 */
function commonPoolOptions({ spec }: DesiredContext["cluster"]): string[] {
  const processors = parseQuantity(String(spec.resources?.limits?.["cpu"] ?? ""));
  return processors !== undefined && processors <= 2
    ? ["-Djava.util.concurrent.ForkJoinPool.common.parallelism=2"]
    : [];
}

/**
 * Builds the probes of the engine container.
 * - The startup probe checks that the member has joined a cluster, even one that consists only of itself. The port
 * opens much earlier. A probe of the port alone would expose a starting member to the liveness probe, which would kill
 * it when CPU is scarce. With persistence, a member joins only when all members are present.
 * - The liveness probe checks that the member responds. It never checks the cluster state, because one long migration
 * would then get the members killed one after another.
 * - The readiness probe checks that the member has joined.
 */
function probes(context: DesiredContext): Record<"startupProbe" | "livenessProbe" | "readinessProbe", V1Probe> {
  const startupSeconds = keepsStateOnMemberVolumes(context)
    ? memberTimeouts.validation + memberTimeouts.dataLoad + memberTimeouts.startup
    : memberTimeouts.startup;
  // A user's own failure threshold or period is combined with the values for a period of 5 s.
  const startupPeriodSeconds = engineOverrides(context.cluster.spec).startupProbe ? 5 : 1;
  const shortGracePeriod = { terminationGracePeriodSeconds: memberTimeouts.killGrace };
  const get = (path: string) => ({ httpGet: { path: `/hazelcast/health/${path}`, port: "member", scheme: "HTTP" } });
  return {
    startupProbe: {
      ...get("ready"),
      periodSeconds: startupPeriodSeconds,
      timeoutSeconds: 10,
      failureThreshold: Math.ceil(startupSeconds / startupPeriodSeconds),
      ...shortGracePeriod,
    },
    livenessProbe: {
      ...get("node-state"),
      periodSeconds: 10,
      timeoutSeconds: 10,
      failureThreshold: 10,
      ...shortGracePeriod,
    },
    readinessProbe: {
      ...get(context.engine.readyEndpoint ? "ready" : "node-state"),
      periodSeconds: 5,
      timeoutSeconds: 5,
      failureThreshold: 3,
    },
  };
}
