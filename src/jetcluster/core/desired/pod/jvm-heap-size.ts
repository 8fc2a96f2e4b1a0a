/**
 * Sets the heap size of a member's JVM. The JVM in older engine images does not detect cgroup v2 limits on some
 * kernels from 6.12 on. It then applies `MaxRAMPercentage` to the node's memory, and the member is OOM-killed. The
 * start command therefore passes `-Xmx`.
 */

import type { V1EnvVar } from "@kubernetes/client-node";
import { engineContainerName } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";

const memoryLimitName = "JET_OPERATOR_MEMORY_LIMIT_MIB";
const memoryRequestName = "JET_OPERATOR_MEMORY_REQUEST_MIB";

/**
 * The kubelet supplies the values, so those from a LimitRange count too. A missing limit is the node's allocatable
 * memory, and a missing request is 0.
 */
export function memoryVariables(): V1EnvVar[] {
  const variable = (name: string, resource: string) => ({
    name,
    valueFrom: { resourceFieldRef: { containerName: engineContainerName, resource, divisor: "1Mi" } },
  });
  return [variable(memoryLimitName, "limits.memory"), variable(memoryRequestName, "requests.memory")];
}

/** The first of a member's JVM options. It sizes the heap when `-Xmx` is left out. */
export function heapPercentOption({ cluster }: DesiredContext): string {
  return `-XX:MaxRAMPercentage=${cluster.spec.jvm.heapPercent}`;
}

const homeVariable = { platform: "HZ_HOME", jet: "JET_HOME" };

/** An argument file (`@file`) or an options file may contain any option. */
const heapOption = "[[:space:]](-Xm[sx]|-XX:[A-Za-z]*(RAM|(Max|Min|Initial)HeapSize)|-XX:(Flags|VMOptionsFile)=|@)";

/**
 * Returns shell commands that add `-Xmx` to `JAVA_OPTS`, unless the user sizes the heap: `-Xmx` would override that
 * setting, or keep Java from starting if `-Xms` is larger. The check runs in the container, because options can also
 * come from `envFrom` and from a custom image. The public images set `MaxRAMPercentage` in `JAVA_OPTS_DEFAULT`.
 *
 * They also add `-Xms`, because a new member receives its data at once, and growing from Java's default of 1/64 of the
 * memory takes hundreds of collections. The initial heap stays within the request, which the node has reserved. It is
 * at most half of the maximum, because more lets so much garbage accumulate that the memory check must force
 * collections. It is left out if the user sizes the young generation, which Java would shrink to fit.
 */
export function setHeapSize(context: DesiredContext): string {
  const { heapPercent } = context.cluster.spec.jvm;
  return `
set_heap_size() {
  local line file="$${homeVariable[context.engine.line]}/config/jvm.options" heap_option='${heapOption}'
  local options=" \${JAVA_OPTS#${heapPercentOption(context)}} \${JAVA_OPTS_DEFAULT/-XX:MaxRAMPercentage=}"
  options+=" $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS"
  if [ -r "$file" ]; then
    while read -r line || [ -n "$line" ]; do options+=" \${line%%#*}"; done <"$file"
  fi
  if [[ $${memoryLimitName} -gt 0 && -z $MIN_HEAP_SIZE$MAX_HEAP_SIZE && ! $options =~ $heap_option ]]; then
    local limit=$${memoryLimitName} request=$${memoryRequestName}
    local initial=$(((request < limit / 2 ? request : limit / 2) * ${heapPercent} / 100))
    if [[ $initial -gt $((limit / 64)) && ! $options =~ -Xmn|NewSize= ]]; then JAVA_OPTS="-Xms\${initial}m $JAVA_OPTS"; fi
    export JAVA_OPTS="-Xmx$((limit * ${heapPercent} / 100))m $JAVA_OPTS"
  fi
}
set_heap_size
`.trim();
}
