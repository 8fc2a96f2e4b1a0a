/** Finds the credentials that an SQL script would put into a JetJob. */

import { UsageError } from "../errors.ts";
import { type SqlStatement, unquote } from "../sql/split-sql-statements.ts";

const secretOption =
  /(password|pwd|secret|secret[._-]?(access[._-]?)?key|keystore\.key|auth\.token|\.account\.key\.[^ ]+)$/i;
/** The value of these options is `user:password`. */
const userInfoOption = /\buser\.info$/i;
/** A parameter of a URL or a JAAS entry. Outside an option, such text is more likely to be data. */
const secretParameters = [
  /(?:password|pwd|secret)\s*=\s*([^\s"';&]*)/gi,
  /(?:password|pwd|secret)\s*=\s*["']([^"']*)/gi,
];
/** The user information of a URL, and Oracle's `user/password@`. */
const secretLogins = [/:\/\/[^\s/:;?]{0,200}:([^\s/;]{1,200})@/g, /jdbc:oracle:\w+:[^\s/@]{1,200}\/([^\s@]{1,200})@/gi];

export function hasPassword({ tokens }: SqlStatement): boolean {
  return tokens.some(({ text }, at) => {
    if (!text.startsWith("'")) return false;
    const key = optionKey(tokens[at - 2]?.text ?? "", tokens[at - 1]?.text ?? "");
    return listSecrets(key, unquote(text)).some((secret) => secret !== "" && !secret.includes("${"));
  });
}

/** An option is `'key' = 'value'`, or `'dotted.key', 'value'` in the map of a table function. */
function optionKey(literal: string, separator: string): string | undefined {
  const isOption = separator === "=" || (separator === "," && literal.includes("."));
  return isOption && literal.startsWith("'") ? unquote(literal).trim() : undefined;
}

function listSecrets(key: string | undefined, value: string): string[] {
  if (secretOption.test(key ?? "")) return [value];
  if (userInfoOption.test(key ?? "")) return [value.slice(value.indexOf(":") + 1)];
  const patterns = key === undefined ? secretLogins : [...secretParameters, ...secretLogins];
  return patterns.flatMap((pattern) => [...value.matchAll(pattern)].map(([, secret = ""]) => secret));
}

/** The message repeats nothing of the statements, because it may reach the log of a pipeline. */
export function passwordRefusal(source: string, lines: readonly number[]): UsageError {
  const where = `${lines.length === 1 ? "line" : "lines"} ${lines.join(", ")}`;
  return new UsageError(
    `${source}, ${where}: the statement seems to contain a password, which everyone who can view the JetJob could read. ` +
      `Replace it with \${PASSWORD}, store it under the key password of a Secret in the JetJob's namespace, ` +
      "and pass --secret PASSWORD=SECRET_NAME/password. If it is not a secret, pass --allow-passwords",
  );
}
