import type { Message } from "../message.ts";
import { textAt } from "../message-field-codec.ts";

/** Requests all system properties of a member, which arrive as alternating names and values, and reads one. */
export function systemProperty(name: string): Message<string | undefined> {
  return {
    type: 0x200a00,
    read(_, [properties]) {
      if (!Array.isArray(properties)) return undefined;
      const index = properties.findIndex((_name, at) => at % 2 === 0 && textAt(properties, at) === name);
      return index < 0 ? undefined : textAt(properties, index + 1);
    },
  };
}
