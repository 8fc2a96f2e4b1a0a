import { NoAnswerError } from "../protocol/errors.ts";
import type { Channel } from "../protocol/long-lived-member-connection.ts";
import type { Message } from "../protocol/message.ts";

/**
 * @param lacking the members that are not asked. One that rejects the request is added, because it logs each rejection.
 * @returns null if the member lacks the agent's class
 */
export async function askAgent<T>(channel: Channel, lacking: Set<Channel>, request: Message<T>): Promise<T | null> {
  if (lacking.has(channel)) return null;
  try {
    return await channel.request(request);
  } catch (error) {
    if (error instanceof NoAnswerError) throw error;
    lacking.add(channel);
    return null;
  }
}
