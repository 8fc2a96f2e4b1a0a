import { withoutColourCodes } from "../../text/colour-codes.ts";
import { withoutSecrets } from "../../text/secrets.ts";

const lengthLimit = 300;
const linesAtMost = 3;
/** All that is kept, of a log and of a message: a text as long as this begins in the middle of a line. */
const keptLengths = [2_048, 4_096];

const logLine = /^\d{4}-\d\d-\d\d[ T]\d\d:\d\d/;
const stackLine = /^\s*(at \S+|\.\.\. \d+ more)/;
/** Java's own, about modules and agents. */
const warning = /^WARNING: /;
/** The start script of Jet 4.5 prints a banner and traces its `java` command. Both can include the license key. */
const startScriptLine =
  /^(\++ |# (JAVA|JAVA_OPTS|CLASSPATH)=|#+$|Starting Hazelcast Jet\.$|Prometheus enabled on port )/;
const schemaNote = /^\s*keyword location:/;
/** From here on: how the start script is used, or the lines of a file around a mistake, with whatever is in them. */
const noCause = /^(Usage: |\s*in reader, line )/;
const thrown = /^(Caused by: |Exception in thread "[^"]*" )/;
const className = /^(?:[\w$]+\.)+([A-Z][\w$]*)(?=:|$)/;

/**
 * What ended a member, of all that its container printed last: without log lines, stack traces and secrets.
 * @param text `terminated.message` of the container, as the kubelet recorded it
 */
export function lastWordsOf(text: string | undefined): string | undefined {
  const all = withoutColourCodes(text ?? "").split(/\r?\n/);
  const lines = keptLengths.includes(text?.length ?? 0) ? all.slice(1) : all;
  const end = lines.findIndex((line) => noCause.test(line));
  const told = (end < 0 ? lines : lines.slice(0, end)).filter(isTelling);
  // The last exception is the cause of those before it.
  const cause = told.findLastIndex((line) => thrown.test(line) || className.test(line));
  const words = told.slice(Math.max(cause, 0)).filter((line) => !logLine.test(line));
  const chosen = words.length > 0 ? words : told.filter((line) => /\b(ERROR|SEVERE|FATAL)\b/.test(line)).slice(-1);
  const says = chosen.slice(0, linesAtMost).map(short).join("; ");
  return says === "" ? undefined : withoutSecrets(says).slice(0, lengthLimit);
}

function isTelling(line: string): boolean {
  return line.trim() !== "" && ![stackLine, schemaNote, warning, startScriptLine].some((noise) => noise.test(line));
}

/** `Caused by: java.lang.IllegalStateException: no` → `IllegalStateException: no`; of a log line, what follows its source. */
function short(line: string): string {
  return line
    .replace(thrown, "")
    .replace(className, "$1")
    .replace(/^\d{4}-.*?\]: /, "")
    .trim();
}
