/**
 * Asks the agents to flush the write-behind queues of a cluster that is not PASSIVE. The label of a connection is the
 * request, which ends with that connection. The other side is src/agent/jetagent/leaving/StopPreparation.java.
 */

import { randomBytes } from "node:crypto";
import * as z from "zod";
import { type Channel, type ChannelRequest, openChannel } from "../protocol/long-lived-member-connection.ts";
import { systemProperty } from "../protocol/messages/system-property.ts";
import { queueLengths, totalByMap } from "./read-stop-report.ts";

export interface AgentFlush extends Disposable {
  /** The length of the queues that still have entries from before the request, by map name. */
  remaining(): Promise<ReadonlyMap<string, number> | "Pending">;
}

const reportProperty = systemProperty("jetoperator.flushReport");
const memberReport = z.object({ request: z.string(), queued: queueLengths }).nullable();

/**
 * @returns undefined if the agent of a member cannot do this
 * @throws EngineError, MalformedError, NoAnswerError
 */
export async function flushThroughAgents(
  channels: readonly Channel[],
  connection: Omit<ChannelRequest, "address">,
): Promise<AgentFlush | undefined> {
  const readReports = () => Promise.all(channels.map((channel) => channel.request(reportProperty)));
  if ((await readReports()).includes(undefined)) return undefined;
  const label = `jet-operator.io/flush/${randomBytes(8).toString("hex")}`;
  const closing = new AbortController();
  const labeled = { ...connection, labels: [label], signal: AbortSignal.any([connection.signal, closing.signal]) };
  try {
    await Promise.all(channels.map(({ address }) => openChannel({ ...labeled, address })));
  } catch (error) {
    closing.abort();
    throw error;
  }
  return {
    async remaining() {
      const reports = (await readReports()).map((text) => memberReport.parse(JSON.parse(text ?? "null")));
      if (reports.some((report) => report?.request !== label)) return "Pending";
      return totalByMap(reports.flatMap((report) => report?.queued ?? []));
    },
    [Symbol.dispose]: () => closing.abort(),
  };
}
