import { withoutColourCodes } from "../../text/colour-codes.ts";
import { withoutSecrets } from "../../text/secrets.ts";

const lengthLimit = 300;
const linesAtMost = 3;
/**
 * The lengths to which the kubelet truncates a log and a termination message. A text of exactly this length starts in
 * the middle of a line.
 */
const keptLengths = [2_048, 4_096];

const logLine = /^\d{4}-\d\d-\d\d[ T]\d\d:\d\d/;
const stackLine = /^\s*(at \S+|\.\.\. \d+ more)/;
/** JVM warnings about modules and agents. */
const warning = /^WARNING: /;
/** The start script of Jet 4.5 prints a banner and traces its `java` command. Both can include the license key. */
const startScriptLine =
  /^(\++ |# (JAVA|JAVA_OPTS|CLASSPATH)=|#+$|Starting Hazelcast Jet\.$|Prometheus enabled on port )/;
const schemaNote = /^\s*keyword location:/;
/**
 * Marks the start of output that is ignored: the start script's usage text, or an excerpt of a file around an error,
 * which could contain anything.
 */
const noCause = /^(Usage: |\s*in reader, line )/;
const thrown = /^(Caused by: |Exception in thread "[^"]*" )/;
const className = /^(?:[\w$]+\.)+([A-Z][\w$]*)(?=:|$)/;

/**
 * Extracts the cause of a member's termination from the container's last output. Log lines, stack traces and secrets
 * are removed.
 * @param text The container's `terminated.message`, as recorded by the kubelet.
 */
export function lastWordsOf(text: string | undefined): string | undefined {
  const all = withoutColourCodes(text ?? "").split(/\r?\n/);
  const lines = keptLengths.includes(text?.length ?? 0) ? all.slice(1) : all;
  const end = lines.findIndex((line) => noCause.test(line));
  const told = (end < 0 ? lines : lines.slice(0, end)).filter(isTelling);
  // The last exception is the root cause of the preceding ones.
  const cause = told.findLastIndex((line) => thrown.test(line) || className.test(line));
  const words = told.slice(Math.max(cause, 0)).filter((line) => !logLine.test(line));
  const chosen = words.length > 0 ? words : told.filter((line) => /\b(ERROR|SEVERE|FATAL)\b/.test(line)).slice(-1);
  const says = chosen.slice(0, linesAtMost).map(short).join("; ");
  return says === "" ? undefined : withoutSecrets(says).slice(0, lengthLimit);
}

function isTelling(line: string): boolean {
  return line.trim() !== "" && ![stackLine, schemaNote, warning, startScriptLine].some((noise) => noise.test(line));
}

/**
 * Shortens `Caused by: java.lang.IllegalStateException: no` to `IllegalStateException: no`. For a log line, returns the
 * text after the logger's name.
 */
function short(line: string): string {
  return line
    .replace(thrown, "")
    .replace(className, "$1")
    .replace(/^\d{4}-.*?\]: /, "")
    .trim();
}
