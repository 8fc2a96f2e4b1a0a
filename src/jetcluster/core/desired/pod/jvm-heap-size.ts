/**
 * Sets the maximum heap size of a member's JVM. The JVM in older engine images does not detect cgroup v2 limits on some
 * kernels from 6.12 on. It then applies `MaxRAMPercentage` to the node's memory, and the member is OOM-killed. The
 * start command therefore passes `-Xmx`.
 */

import type { V1EnvVar } from "@kubernetes/client-node";
import { engineContainerName } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";

const memoryLimitName = "JET_OPERATOR_MEMORY_LIMIT_MIB";

/**
 * The kubelet supplies the limit, so one from a LimitRange counts too. Without a limit, it is the node's allocatable
 * memory.
 */
export function memoryLimitVariable(): V1EnvVar {
  const resourceFieldRef = { containerName: engineContainerName, resource: "limits.memory", divisor: "1Mi" };
  return { name: memoryLimitName, valueFrom: { resourceFieldRef } };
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
 */
export function setMaxHeap(context: DesiredContext): string {
  return `
set_max_heap() {
  local line file="$${homeVariable[context.engine.line]}/config/jvm.options" heap_option='${heapOption}'
  local options=" \${JAVA_OPTS#${heapPercentOption(context)}} \${JAVA_OPTS_DEFAULT/-XX:MaxRAMPercentage=}"
  options+=" $JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS"
  if [ -r "$file" ]; then
    while read -r line || [ -n "$line" ]; do options+=" \${line%%#*}"; done <"$file"
  fi
  if [[ $${memoryLimitName} -gt 0 && -z $MIN_HEAP_SIZE$MAX_HEAP_SIZE && ! $options =~ $heap_option ]]; then
    export JAVA_OPTS="-Xmx$((${memoryLimitName} * ${context.cluster.spec.jvm.heapPercent} / 100))m $JAVA_OPTS"
  fi
}
set_max_heap
`.trim();
}
