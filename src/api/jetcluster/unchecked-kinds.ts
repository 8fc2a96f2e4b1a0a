/** The kinds under which a stop or a migration lists a map, as `kind/name`, if it cannot tell whether something was lost. */
export const uncheckedKinds = {
  expiry: "unchecked times to live",
  writes: "unconfirmed store writes",
} as const;
