import { rules, text } from "./reusable-field-schemas.ts";

/**
 * The pattern of one cron field: a comma-separated list of wildcards, values and ranges, each with an optional step.
 */
function cronField(wildcard: string, unit: string): string {
  const item = `(${wildcard}|${unit}(-${unit})?)(/[1-9][0-9]?)?`;
  return `${item}(,${item})*`;
}

const cronValuePatterns = [
  "[0-5]?[0-9]",
  "([01]?[0-9]|2[0-3])",
  "(0?[1-9]|[12][0-9]|3[01])",
  "(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)",
  "([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)",
];

const cronFormatMessage =
  "must be minute, hour, day of month, month and day of week, such as 0 2 * * 6 for Saturdays at 2:00, or 30 22 * * MON-FRI";

const scheduleMatching = (pattern: string, accepted: string) => (description: string) =>
  text(256).meta({
    description,
    ...rules({
      rule: `self.matches(r'^${pattern}$')`,
      message: accepted,
      messageExpression: `'${accepted}; it is "' + self + '"'`,
    }),
  });

/** A schedule that the operator evaluates itself, without macros such as `@daily`. */
export const schedule = scheduleMatching(
  cronValuePatterns.map((unit) => cronField("\\*", unit)).join(" "),
  cronFormatMessage,
);

const macros = "@(yearly|annually|monthly|weekly|daily|midnight|hourly|every [1-9][0-9]{0,3}(m|h([0-9]{1,2}m)?))";

/** The value that turns scheduled backups off. */
export const noSchedule = "Never";

/** A schedule for a CronJob, in the spellings that Kubernetes accepts. */
export const cronJobSchedule = scheduleMatching(
  `(${noSchedule}|${macros}|(?i: *${cronValuePatterns.map((unit) => cronField("[*?]", unit)).join(" +")} *))`,
  `${cronFormatMessage}, or a macro such as @daily or @every 6h, or ${noSchedule}`,
);

export const timeZone = text(64, "^[A-Za-z][A-Za-z0-9_+-]*(/[A-Za-z0-9_+-]+){0,2}$")
  .default("UTC")
  .meta({
    description: "The time zone of the schedule, as an IANA name such as `Europe/Berlin`.",
    // For an unknown time zone, the evaluation of the rule fails, and the API server's error names the zone.
    ...rules({
      rule: "oldSelf.hasValue() && oldSelf.value() == self || self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0",
      message: "must be a name of the IANA time zone database, such as UTC or Europe/Berlin",
      // An unchanged value is always accepted. Earlier releases accepted any name, and before Kubernetes 1.33 an object
      // that violates a rule cannot get status updates.
      optionalOldSelf: true,
    }),
  });
