/** Finds the credentials that an SQL script would put into a JetJob. */

import { type SqlStatement, unquote } from "../sql/split-sql-statements.ts";

const secretOption = /(password|pwd|secret|secret[._-]?(access[._-]?)?key|keystore\.key|auth\.token)$/i;
/** The value of these options is `user:password`. */
const userInfoOption = /\buser\.info$/i;
/** A parameter of a URL or a JAAS entry, the user information of a URL, and Oracle's `user/password@`. */
const embeddedSecrets = [
  /(?:password|pwd|secret)\s*=\s*([^\s"';&]*)/gi,
  /(?:password|pwd|secret)\s*=\s*["']([^"']*)/gi,
  /:\/\/[^\s/:;?]{0,200}:([^\s/;]{1,200})@/g,
  /jdbc:oracle:\w+:[^\s/@]{1,200}\/([^\s@]{1,200})@/gi,
];

export function hasPassword({ tokens }: SqlStatement): boolean {
  return tokens.some(({ text }, at) => {
    if (!text.startsWith("'")) return false;
    const key = tokens[at - 1]?.text === "=" ? unquote(tokens[at - 2]?.text ?? "") : "";
    return listSecrets(key.trim(), unquote(text)).some((secret) => secret !== "" && !secret.includes("${"));
  });
}

function listSecrets(key: string, value: string): string[] {
  if (secretOption.test(key)) return [value];
  if (userInfoOption.test(key)) return [value.slice(value.indexOf(":") + 1)];
  return embeddedSecrets.flatMap((pattern) => [...value.matchAll(pattern)].map(([, secret = ""]) => secret));
}

export function describePasswords(source: string, statements: readonly SqlStatement[]): string[] {
  const warning =
    "warning: this statement seems to contain a password, which everyone who can read the JetJob will see; " +
    "replace it with a variable, and take that from a Secret in spec.pod.env";
  return statements.filter(hasPassword).map(({ line }) => `${source}, line ${line}: ${warning}`);
}
