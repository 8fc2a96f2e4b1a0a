import type { V1Container, V1ResourceRequirements, V1Volume, V1VolumeMount } from "@kubernetes/client-node";

/**
 * The additions that one spec field makes to a pod. An absent field has no part, so the pod template of a
 * cluster that does not use the field stays unchanged.
 */
export interface PodPart {
  readonly annotations?: Readonly<Record<string, string>>;
  readonly volumes?: readonly V1Volume[];
  /** Volume mounts of the engine container. */
  readonly mounts?: readonly V1VolumeMount[];
  /**
   * The image, security context and resources default to those of the engine container. This reserves nothing extra,
   * because a pod reserves the maximum over its init containers, not the sum.
   */
  readonly initContainers?: readonly V1Container[];
  readonly sidecars?: readonly V1Container[];
  readonly classPath?: readonly string[];
}

/** The directory under which pod parts mount their files. */
export const partsDirectory = "/opt/jet-operator";

/**
 * Builds a container command that runs a bash script. It traps SIGTERM, because a container's first process does not
 * receive signals that it has no handler for. It escapes `$` in the arguments, so that Kubernetes does not expand
 * variables in them.
 */
export function shellCommand(script: string, ...args: readonly string[]): string[] {
  return [
    "bash",
    "-c",
    `trap 'exit 143' TERM\n${script.trim()}`,
    "bash",
    ...args.map((arg) => arg.split("$").join("$$")),
  ];
}

/** The default path from which Kubernetes reads a container's termination message. */
export const terminationLog = "/dev/termination-log";

type Quantities = Readonly<Record<string, string | number>>;

export function resourceRequirements(given: {
  requests?: Quantities | undefined;
  limits?: Quantities | undefined;
}): V1ResourceRequirements {
  return {
    ...(given.requests && { requests: stringifyQuantities(given.requests) }),
    ...(given.limits && { limits: stringifyQuantities(given.limits) }),
  };
}

/** Returns the key under which a ConfigMap holds a class file. A key cannot contain `/` or `$`. */
export const configMapKey = (path: string) => path.replaceAll(/[/$]/g, "_");

/** Converts quantities to strings. Kubernetes treats `1` and `"1"` as equal, but their hashes differ. */
function stringifyQuantities(quantities: Quantities): Record<string, string> {
  return Object.fromEntries(Object.entries(quantities).map(([name, quantity]) => [name, String(quantity)]));
}
