/**
 * This folder lists every reason that the controllers report. The code takes its types from these tables, and
 * `npm run generate` copies their text, which is Markdown, into docs/reference/reasons.md. Write links as you would in
 * the guide. A bare anchor is a section of docs/reference/troubleshooting.md, which has the longer remedies.
 * Reasons are part of the API, so a released one is never renamed.
 */

export interface Explanation {
  readonly meaning: string;
  /** What the user should do. It is absent if there is nothing to do, and the page then only names the reason. */
  readonly advice?: string;
}

export type Problem = Required<Explanation>;

/**
 * How a block reason is resolved.
 * - `Transient`: it clears on its own, and the operator waits.
 * - `NeedsUser`: the user must act, and waiting does not help.
 * - `RefusedEdit`: a change that the user requested is refused until the user acts. The running cluster has no problem,
 * so drains, rolling updates and resuming jobs continue.
 * - `StatusOnly`: the user must act, and until then the operator writes nothing but the status.
 */
type Resolution = "Transient" | "NeedsUser" | "RefusedEdit" | "StatusOnly";

export interface BlockingProblem<Allowed extends Resolution = Resolution> extends Problem {
  readonly resolution: Allowed;
}
