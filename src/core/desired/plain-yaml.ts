import { isPlainObject } from "./hash.ts";
import type { Tree } from "./merge.ts";

/**
 * The YAML that most configurations are: maps with plain keys, whose values are maps, booleans, whole numbers and strings without
 * escapes. The library takes as long to write and read one as all else takes that is done for a new cluster, and is left for the rest.
 * Both functions give exactly what it gives: the text is part of the template's hash.
 */
const key = String.raw`[A-Za-z][\w.-]{0,200}`;
const string = String.raw`"[ !#-[\]-~]*"`;
const plainKey = new RegExp(`^(?!(?:true|false|null)$)${key}$`, "i");
const plainString = new RegExp(`^${string}$`);
const line = new RegExp(`^( *)(${key}):(?: (${string}|true|false|0|-?[1-9]\\d{0,14}))?$`);

/** With sorted keys. @returns undefined for a tree that is not plain */
export function writePlainYaml(tree: Tree, indent = ""): string | undefined {
  const lines: string[] = [];
  for (const name of Object.keys(tree).sort()) {
    const rest = plainKey.test(name) ? afterKey(tree[name], indent) : undefined;
    if (rest === undefined) return undefined;
    lines.push(`${indent}${name}:${rest}`);
  }
  return lines.length > 0 ? lines.join("") : undefined;
}

function afterKey(value: unknown, indent: string): string | undefined {
  if (isPlainObject(value)) {
    const inner = writePlainYaml(value, `${indent}  `);
    return inner && `\n${inner}`;
  }
  if (typeof value === "string") return plainString.test(`"${value}"`) ? ` "${value}"\n` : undefined;
  const isPlain = typeof value === "boolean" || (Number.isSafeInteger(value) && !Object.is(value, -0));
  return isPlain ? ` ${value}\n` : undefined;
}

/** No configuration comes near it, and a file that somebody has edited must not take the stack. */
const depthAtMost = 32;

/** @returns undefined for a text that `writePlainYaml` would not write */
export function readPlainYaml(text: string): Tree | undefined {
  const root: Tree = {};
  const open = [root];
  for (const each of text.slice(0, -1).split("\n")) {
    const [, indent = "", name, value] = line.exec(each) ?? [];
    const depth = indent.length / 2;
    const parent = open[depth];
    if (name === undefined || !parent || depth > depthAtMost) return undefined;
    open.length = depth + 1;
    const inner = value === undefined ? {} : undefined;
    if (inner) open.push(inner);
    parent[name] = inner ?? JSON.parse(value ?? "");
  }
  return writePlainYaml(root) === text ? root : undefined;
}
