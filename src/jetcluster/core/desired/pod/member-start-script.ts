/** Builds the bash script that starts Hazelcast in a member's container. */

import { port } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { keepsStateOnMemberVolumes } from "../../../../api/jetcluster/spec/lossless-restart.ts";
import { terminationLog } from "../../../../lib/pod-template-fragment.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";
import { maskFunctionScript } from "../engine-config/inject-config-secrets.ts";
import { discoveryDnsName } from "../engine-config/member-discovery-config.ts";
import { hasSettingsFile, settingsFileName } from "../settings/settings-file.ts";
import { setMaxHeap } from "./jvm-heap-size.ts";
import { loadAgent } from "./mount-operator-java-classes.ts";
import { engineOverrides } from "./user-pod-template-overrides.ts";
import { configDirectory } from "./volumes.ts";
import { waitForOwnAddress } from "./wait-for-own-address.ts";

/**
 * The images' start scripts, which end by running Java. They are called directly, because SIGTERM can get lost in the
 * shell of the 4.x image's own command.
 */
export const startScript = { platform: ["hz", "start"], jet: ["jet-start"] };

/**
 * Prevents a restarted container from joining a PASSIVE or FROZEN cluster. The engine would admit it at its old address
 * as the owner of the previous process's partitions, and their data would be lost despite partition backups
 * (docs/design/stop-and-start.md#crash-while-passive).
 *
 * The other members are queried only after a restart. If no member responds, the container starts normally. `$0`
 * is the DNS name of the members.
 */
const waitUntilActive = `
started="\${TMPDIR:-/tmp}/jet-operator-started"
cluster_state() {
  exec 3<>"/dev/tcp/$0/${port.member}" || return
  printf 'GET /hazelcast/health/cluster-state HTTP/1.1\\r\\n\\r\\n' >&3
  read -r -t 5 -d '"' <&3 && read -r -t 5 -d '"' state <&3 && echo "$state"
}
while [ -e "$started" ]; do
  state=""
  read -r -t 10 state < <(cluster_state 2>/dev/null)
  case "$state" in
    PASSIVE | FROZEN | IN_TRANSITION) echo "The cluster is $state: this member starts when it is ACTIVE, or what it held would be lost." ;;
    *) break ;;
  esac
  sleep 2
done
: >"$started"
`.trim();

/**
 * Runs the start script, `$@`, as a child process and forwards SIGTERM to it. The kernel does not deliver a signal to a
 * container's first process unless it has a handler, and the JVM has none during its first second. If Java were the
 * first process, a terminating pod could still start the engine and be killed only after its grace period. A child
 * process exits at once, and the container ends with its first process. `wait` is in a loop because it also returns on
 * a signal.
 */
const runEngine = `
"$@" 2>&3 3>&- 4>&- &
engine=$!
exec 3>&- 4>&-
trap 'kill -TERM "$engine"' TERM
while :; do
  wait "$engine"
  code=$?
  kill -0 "$engine" 2>/dev/null || break
done
for _ in {1..20}; do kill -0 "$last_words" 2>/dev/null || exit "$code"; sleep 0.1; done
exit "$code"
`.trim();

/**
 * Writes the end of the engine's standard error to the termination message. When the engine rejects its configuration,
 * it exits with code 0 and prints more text after the cause than Kubernetes would take from the log. This is skipped if
 * the image lacks `tee` or `tail`.
 */
const captureTerminationMessage = `
exec 3>&2 4>/dev/null
if [ -w ${terminationLog} ] && type tee tail >/dev/null 2>&1; then
  exec 4> >(exec tail -c 4096 >${terminationLog})
  last_words=$!
  exec 3> >(exec tee /dev/fd/4 >&2)
fi
`.trim();

/**
 * Unsets the variables that would override the engine configuration and heap size in the spec. They can come from
 * `envFrom`, whose variable names no validation rule can see.
 */
const dropOwnedVariables = `
for name in \${!HZ_@} \${!MIN_HEAP_SIZE@} \${!MAX_HEAP_SIZE@}; do
  case "$name" in
    HZ_HOME | HZ_LICENSEKEY) ;;
    *) echo "The variable $name is left out: use spec.config and spec.jvm."; unset "$name" ;;
  esac
done
`.trim();

/**
 * The start script of Jet 4.5 traces its `java` command, which includes the license key. On standard error, the trace
 * would become part of the container's termination message.
 */
const discardTrace = "exec 5>/dev/null\nexport BASH_XTRACEFD=5";

/**
 * Like `captureTerminationMessage`, but masks secrets. The filter for standard output starts first, so that it does not
 * inherit the pipe of the termination message and hold it open.
 */
const captureMaskedTerminationMessage = [
  maskFunctionScript,
  "exec > >(masked)",
  captureTerminationMessage,
  "exec 3> >(masked >&3)",
].join("\n");

/** The level is read from the file, because a variable of the pod would undo an edit in place when the container restarts. */
const readLogLevel = `
export DEFAULT_LOGGING_LEVEL="\${LOGGING_LEVEL:-INFO}"
[ -r ${configDirectory}/${settingsFileName} ] && while read -r mark key level && [ "$mark" = "#" ]; do
  [ "$key" = log-level: ] && export LOGGING_LEVEL="$level"
done <${configDirectory}/${settingsFileName}
`.trim();

function setLogLevel(context: DesiredContext): string[] {
  const { logLevel } = context.cluster.spec;
  if (hasSettingsFile(context)) return [readLogLevel];
  return logLevel ? [`export LOGGING_LEVEL=${logLevel}`] : [];
}

/**
 * Builds the command of the engine container. In HotRestart mode, members do not wait for an ACTIVE cluster, because
 * their data is on their volumes and they start while the cluster is PASSIVE.
 */
export function startCommand(context: DesiredContext, classPath: readonly string[] = []): string[] {
  const { spec } = context.cluster;
  const script = [
    "trap 'exit 143' TERM",
    waitForOwnAddress,
    ...(keepsStateOnMemberVolumes(context) ? [] : [waitUntilActive, loadAgent(context)]),
    ...(engineOverrides(spec).envFrom ? [dropOwnedVariables] : []),
    setMaxHeap(context),
    ...setLogLevel(context),
    // Append to the class path that the image and `spec.env` set.
    ...(classPath.length > 0 ? [`export CLASSPATH="\${CLASSPATH:+$CLASSPATH:}${classPath.join(":")}"`] : []),
    spec.config?.secrets?.length ? captureMaskedTerminationMessage : captureTerminationMessage,
    ...(context.engine.line === "jet" ? [discardTrace] : []),
    runEngine,
  ].join("\n");
  return ["bash", "-c", script, discoveryDnsName(context), ...startScript[context.engine.line]];
}
