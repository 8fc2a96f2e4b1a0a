/** The flags that several commands of the archive program share, and helpers that build the schema of a flag. */

import * as z from "zod";

/** A flag without a value. */
export const booleanFlag = z.boolean().default(false);

/**
 * @param parse returns undefined for an invalid value
 * @param requirement the error message, which says what the value must be
 */
export function parsedFlag<T>(parse: (given: string) => T | undefined, requirement: string) {
  return z.string(requirement).transform((given, context) => {
    const value = parse(given);
    if (value !== undefined) return value;
    context.addIssue({ code: "custom", message: requirement });
    return z.NEVER;
  });
}

export const matchingFlag = (pattern: RegExp, requirement: string) => z.string(requirement).regex(pattern, requirement);

export const textFlag = matchingFlag(/./s, "must not be empty");

export function integerFlag(min: number, max: number) {
  const isValid = (given: string) => /^\d{1,9}$/.test(given) && Number(given) >= min && Number(given) <= max;
  return parsedFlag((given) => (isValid(given) ? Number(given) : undefined), `must be between ${min} and ${max}`);
}

export const directoryFlag = matchingFlag(/./s, "must be the directory of the archive volume");

export const nonceFlag = matchingFlag(
  /^[0-9a-f]{16}$/,
  "must be the 16 hexadecimal digits at the end of a generation's name",
);

/** The flags that name, by nonce, the generations (individual archives or backups) that retention must not delete. */
export const protectedGenerationFlags = { noted: nonceFlag.exactOptional(), pinned: z.array(nonceFlag).default([]) };

/** The limits of a backup, both on the volume and in a bucket. */
export const backupLimitFlags = {
  "keep-days": integerFlag(1, 99_999).exactOptional(),
  // The rate has a minimum, because the upload of one 8 MiB part would take minutes at a lower one.
  "bytes-per-second": integerFlag(100_000, 999_999_999).exactOptional(),
};
