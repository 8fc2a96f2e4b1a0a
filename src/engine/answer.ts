import { withoutSecrets } from "../text/secrets.ts";

/**
 * What a member said, or that nothing usable was heard. An unknown answer is no evidence of anything: never of a dead
 * member, never of a lost job. `reason` is `Word: detail`, short and safe to show.
 */
export type Answer<T> = { readonly known: true; readonly value: T } | Unknown;

interface Unknown {
  readonly known: false;
  /** For people. */
  readonly reason: string;
  readonly why: Why;
  /** Simple name of the engine's exception, where it told one. */
  readonly exception?: string;
}

/**
 * NoAnswer: no answer in time. NotEnabled: the member closed without a word, as the engine
 * does for what is switched off. Malformed: an answer that cannot be taken for the engine's. Refused: the engine, or our
 * own rule about addresses, said no.
 */
export type Why = "NoAnswer" | "NotEnabled" | "Malformed" | "Refused";

export function known<T>(value: T): Answer<T> {
  return { known: true, value };
}

export function unknown(why: Why, detail: string): Unknown {
  return { known: false, reason: `${why}: ${detail}`, why };
}

const excerptLimit = 200;

/** At most 200 printable characters of a foreign text, secrets blacked out: all that may go from an answer into a reason. */
export function excerpt(text: string): string {
  const printable = text.slice(0, 4 * excerptLimit).replace(/[^\x21-\x7e]+/g, " ");
  const trimmed = withoutSecrets(printable).trim();
  return trimmed.length > excerptLimit ? `${trimmed.slice(0, excerptLimit - 3)}...` : trimmed;
}
