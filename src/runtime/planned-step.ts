interface Blocker {
  readonly check: string;
  readonly observed: string;
}

/** What the reconcile log and the progress tracker need to know about a planner's result, for any kind. */
export type PlannedStep =
  | { readonly kind: "effect"; readonly effect: { readonly kind: string }; readonly message: string }
  | { readonly kind: "wait"; readonly for: Blocker }
  /** Only the user can end this wait. */
  | { readonly kind: "blocked"; readonly by: readonly Blocker[] }
  | { readonly kind: "done"; readonly postponed?: { readonly change: string } | undefined };
