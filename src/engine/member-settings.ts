import { randomUUID } from "node:crypto";
import type { z } from "zod";
import {
  type SettingsReport,
  type SettingsVerdict,
  settingsReportSchema,
  settingsVerdictSchema,
} from "../hazelcast/agent/settings-report.ts";
import { type AddressPolicy, podAddressPolicy } from "./allowed-address-policy.ts";
import { type MemberTarget, requester } from "./jobs/client.ts";
import type { Answer } from "./known-or-unknown.ts";
import { MalformedError } from "./protocol/errors.ts";
import type { Message } from "./protocol/message.ts";
import { bytesAt, uuidField } from "./protocol/message-field-codec.ts";
import { serializeAgentObject, withLength } from "./protocol/messages/agent-objects.ts";
import { systemProperty } from "./protocol/messages/system-property.ts";

/** Neither call changes anything. A member takes new settings only from its mounted file. */
export interface SettingsClient {
  /** The value is undefined if the member's agent lacks the duty `settingsInPlace`. */
  report(member: MemberTarget, signal: AbortSignal): Promise<Answer<SettingsReport | undefined>>;
  /** Asks whether the member could apply this `settings.yaml`. Ask again while the verdict is `Checking`. */
  check(member: MemberTarget, file: string, signal: AbortSignal): Promise<Answer<SettingsVerdict>>;
}

export function createSettingsClient(addresses: AddressPolicy = podAddressPolicy()): SettingsClient {
  const ask = requester(addresses, { connectMillis: 1_200, totalMillis: 5_000, receivedBytes: 1024 * 1024 });
  return {
    report: (member, signal) =>
      ask(member, signal, async (session) => {
        const text = await session.request(systemProperty("jetoperator.settingsReport"));
        return text === undefined ? undefined : parse(settingsReportSchema, text);
      }),
    check: (member, file, signal) =>
      ask(member, signal, (session) => session.request(checkTask(session.peer.memberUuid, file))),
  };
}

/** A serialized string has a header of eight bytes, and its length. */
const stringOffset = 12;

function checkTask(memberUuid: string, file: string): Message<SettingsVerdict> {
  return {
    type: 0x080600,
    fixed: [uuidField(randomUUID()), uuidField(memberUuid)],
    fields: [
      Buffer.from("__jet.operator.settings"),
      serializeAgentObject("CheckSettings", withLength(Buffer.from(file))),
    ],
    read: (_, fields) => parse(settingsVerdictSchema, bytesAt(fields, 0).subarray(stringOffset).toString()),
  };
}

function parse<Schema extends z.ZodType>(schema: Schema, text: string): z.output<Schema> {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    throw new MalformedError("the agent's report on settings is not valid");
  }
}
