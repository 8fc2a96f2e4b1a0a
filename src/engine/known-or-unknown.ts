import { withoutSecrets } from "../lib/mask-secrets.ts";

/**
 * The result of a request to a member: either its response, or the fact that no usable response arrived. An unknown
 * result is not evidence of anything, in particular not of a dead member or a lost job. `reason` has the form
 * `Category: detail`, and is short and safe to display.
 */
export type Answer<T> = { readonly known: true; readonly value: T } | Unknown;

interface Unknown {
  readonly known: false;
  /** A human-readable explanation. */
  readonly reason: string;
  readonly why: UnknownCause;
  /** The simple class name of the engine's exception, if it returned one. */
  readonly exception?: string;
}

/**
 * Why a result is unknown.
 * - NoAnswer: no response arrived in time.
 * - NotEnabled: the member closed the connection without responding, as the engine does for a disabled feature.
 * - Malformed: the response is not a valid engine response.
 * - Refused: the engine or the address policy rejected the request.
 */
export type UnknownCause = "NoAnswer" | "NotEnabled" | "Malformed" | "Refused";

export function known<T>(value: T): Answer<T> {
  return { known: true, value };
}

export function unknown(why: UnknownCause, detail: string): Unknown {
  return { known: false, reason: `${why}: ${detail}`, why };
}

const excerptLimit = 200;

/**
 * Returns at most 200 printable characters of an untrusted text, with secrets redacted. Text from a response must pass
 * through this function before it is used in a reason.
 */
export function excerpt(text: string): string {
  return excerptWithout(/[^\x21-\x7e]+/g, text);
}

function excerptWithout(unwanted: RegExp, text: string): string {
  const printable = text.slice(0, 4 * excerptLimit).replace(unwanted, " ");
  const trimmed = withoutSecrets(printable).trim();
  return trimmed.length > excerptLimit ? `${trimmed.slice(0, excerptLimit - 3).toWellFormed()}...` : trimmed;
}

const firstStackFrame = /\n\t(?:at |\.\.\. \d)/;
/** A job's error is the user's own text, which may be in any script. */
const controlsAndSpaces = /[\p{C}\p{Z}]+/gu;
const maxCauses = 3;

/**
 * Returns an excerpt of a job's stack trace without the frames. The exception names the stage and often only wraps the
 * real error, so the innermost causes follow it, unless an earlier message already quotes them.
 */
export function failureExcerpt(stackTrace: string): string {
  const [exception = "", ...causes] = stackTrace.split("\nCaused by: ");
  const messageOf = (text: string) => excerptWithout(controlsAndSpaces, text.split(firstStackFrame, 1)[0] ?? "");
  return causes
    .slice(-maxCauses)
    .map(messageOf)
    .reduce((shown, cause) => (shown.includes(cause) ? shown : `${shown} Caused by: ${cause}`), messageOf(exception));
}
