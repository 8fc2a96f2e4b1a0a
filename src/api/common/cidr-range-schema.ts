/** The schema of a CIDR range, and the CEL validation rules for the `cidr` and `except` fields of an `ipBlock`. */

import { type Rule, rules, text } from "./reusable-field-schemas.ts";

const octet = "(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])";
const isIpv4 = (range: string) => `${range}.matches('^${octet}([.]${octet}){3}/(3[0-2]|[12]?[0-9])$')`;

const group = "[0-9a-fA-F]{1,4}";
const groups = `(${group}(:${group})*)?`;
const prefix = "/(12[0-8]|1[01][0-9]|[1-9]?[0-9])$";
/** Matches an IPv6 range that has eight groups, or fewer than eight groups and one `::`. */
const isIpv6 = (range: string) =>
  `${range}.matches('^(${group}:){7}${group}${prefix}') || (${range}.matches('^${groups}::${groups}${prefix}') && !${range}.matches('(${group}[:/]+){8}'))`;

const invalidRangeMessage =
  "must be a range of IPv4 addresses, such as 10.20.0.0/16 or 10.20.0.7/32 for one address, or of IPv6 addresses, such as 2001:db8::/32";

/** A CIDR range, such as `10.20.0.0/16` or `2001:db8::/32`. */
export const addressRange = (description: string) =>
  text(43).meta({
    description,
    ...rules({
      rule: `${isIpv4("self")} || ${isIpv6("self")}`,
      message: invalidRangeMessage,
      messageExpression: `'${invalidRangeMessage}; it is ' + self`,
    }),
  });

/**
 * Splits `10.20.0.0/16` into five numbers. The result is wrapped in a list because CEL can bind a name only in a list
 * macro.
 */
const splitRange = (range: string) => `[${range}.replace('/', '.').split('.')]`;
const prefixLength = (numbers: string) => `int(${numbers}[4])`;
const numericAddress = (numbers: string) =>
  [16_777_216, 65_536, 256, 1].map((factor, index) => `int(${numbers}[${index}]) * ${factor}`).join(" + ");
/** The number of addresses in a range, indexed by prefix length. */
const rangeSizes = `[${Array.from({ length: 33 }, (_, bits) => 2 ** (32 - bits)).join(", ")}]`;
/**
 * Divides the address space into blocks the size of `cidr` and returns the index of the block in which a range starts.
 */
const blockIndex = (numbers: string) => `(${numericAddress(numbers)}) / ${rangeSizes}[${prefixLength("whole")}]`;

const outsideCidrMessage = "each range of except must be a part of cidr";

/**
 * Requires every IPv4 range in `except` to lie within `cidr`, as the API server does for a NetworkPolicy. The rule uses
 * arithmetic because CEL has CIDR functions only from Kubernetes 1.31.
 */
export const exceptWithinCidrRule: Rule = {
  rule: [
    "!has(self.except)",
    `!${isIpv4("self.cidr")}`,
    `self.except.exists(range, !${isIpv4("range")})`,
    `${splitRange("self.cidr")}.all(whole, self.except.all(range, ${splitRange("range")}.all(part, ` +
      `${prefixLength("part")} > ${prefixLength("whole")} && ${blockIndex("part")} == ${blockIndex("whole")})))`,
  ].join(" || "),
  message: outsideCidrMessage,
  messageExpression: `'${outsideCidrMessage}, ' + self.cidr + '; it has ' + self.except.join(', ')`,
  fieldPath: ".except",
};

const familyMismatchMessage = "each range of except must be of the IP family of cidr";

/**
 * Requires every range in `except` to have the IP family of `cidr`. For IPv6, this is the only check here. The API
 * server checks that the ranges lie within `cidr` when the operator writes the NetworkPolicy, and the JetCluster's
 * status reports a rejection.
 */
export const exceptSameFamilyRule: Rule = {
  rule: "!has(self.except) || self.except.all(range, range.contains(':') == self.cidr.contains(':'))",
  message: familyMismatchMessage,
  messageExpression: `'${familyMismatchMessage}, ' + self.cidr + '; it has ' + self.except.join(', ')`,
  fieldPath: ".except",
};
