import { keepsStateOnMemberVolumes } from "../../api/lossless-restart.ts";
import { port } from "../../api/names.ts";
import { defineMasked } from "./config-secrets.ts";
import type { DesiredContext } from "./context.ts";
import { givenEngine } from "./given-pod.ts";
import { setMaxHeap } from "./heap.ts";
import { memberService } from "./join.ts";

/** Where Kubernetes looks for a container's last message, unless it is told otherwise. */
export const terminationLog = "/dev/termination-log";

/** The start scripts themselves, which end in java: through the shell of the 4.x image's own command SIGTERM may get lost. */
const startScript = { platform: ["hz", "start"], jet: ["jet-start"] };

/**
 * Keeps a container that starts again from joining a cluster that is PASSIVE or FROZEN: the engine lets it in at its old address,
 * as the owner of what its predecessor held, and that is lost whatever the backups (docs/decisions/0030). The others are asked
 * only then: a lookup before a cluster's first start would leave "nobody there" in caches that its members read next. Who gets no
 * answer starts, as without this. `$0` is where the members are.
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
 * Runs the start script, `$@`, as a child. The kernel keeps a signal from the first process of a container that has no handler for it,
 * and Java has none in its first second: a pod that was told to end then started its engine all the same, and was killed only when its
 * grace period was over. Any other process ends at once, and so does all of a container with its first one. `wait` also returns for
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
 * Keeps the end of what the engine writes to its standard error for the pod's status. Where it refuses its configuration it ends with
 * code 0, and prints more after the cause than Kubernetes would take from the log. An image may lack the programs.
 */
const keepLastWords = `
exec 3>&2 4>/dev/null
if [ -w ${terminationLog} ] && type tee tail >/dev/null 2>&1; then
  exec 4> >(exec tail -c 4096 >${terminationLog})
  last_words=$!
  exec 3> >(exec tee /dev/fd/4 >&2)
fi
`.trim();

/** Which names `envFrom` brings no rule can see. With these the engine's configuration and heap would be others than the spec says. */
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

/** Standard output first: its filter must not hold the pipe of the last words open. */
const keepMaskedLastWords = [defineMasked, "exec > >(masked)", keepLastWords, "exec 3> >(masked >&3)"].join("\n");

/** What runs in a member's container. HotRestart's members have what they held on their volumes, and start while PASSIVE. */
export function startCommand(context: DesiredContext, classPath: readonly string[] = []): string[] {
  const { spec } = context.cluster;
  const script = [
    "trap 'exit 143' TERM",
    ...(keepsStateOnMemberVolumes(context) ? [] : [waitUntilActive]),
    ...(givenEngine(spec).envFrom ? [dropOwnedVariables] : []),
    setMaxHeap(context),
    // After what the image and spec.env put there.
    ...(classPath.length > 0 ? [`export CLASSPATH="\${CLASSPATH:+$CLASSPATH:}${classPath.join(":")}"`] : []),
    spec.config?.secrets?.length ? keepMaskedLastWords : keepLastWords,
    ...(context.engine.line === "jet" ? [discardTrace] : []),
    runEngine,
  ].join("\n");
  return ["bash", "-c", script, memberService(context), ...startScript[context.engine.line]];
}
