/** Describes the input that a job could no longer read or has dropped, and the output that Kafka has discarded. */

export const recordLossReasons = ["InputLost", "OutputLost", "JournalOverflowed", "DroppedAsLate"] as const;
export type LossReason = (typeof recordLossReasons)[number];

export interface LostRecords {
  readonly reason: LossReason;
  /**
   * The offsets for `InputLost` and `DroppedAsLate`, and otherwise a number. That of a journal includes events that the source would
   * have filtered out. For `OutputLost`, when and where the records were written may follow the number.
   */
  readonly extent: string;
}

const markers: Record<LossReason, string> = {
  InputLost: "Kafka no longer had records that",
  OutputLost: "because Kafka aborted their transaction",
  JournalOverflowed: "left an event journal before",
  DroppedAsLate: "Events were dropped as late after",
};

export function describeLostRecords(job: string, { reason, extent }: LostRecords): string {
  switch (reason) {
    case "InputLost":
      return (
        `${markers.InputLost} ${job} had yet to read, so its results lack them: ${extent}. ` +
        "Keep the topic's retention above the longest suspension or lag."
      );
    case "OutputLost": {
      const [count, ...content] = extent.split(" ");
      return (
        `${count} records that ${job} wrote are lost, ${markers.OutputLost} before the job could commit it. ` +
        (content.length > 0 ? `It wrote them ${content.join(" ")}. ` : "") +
        "To write them again, start the job from an older snapshot, or seek back to their input. " +
        "Raise the sink's transaction.timeout.ms and the brokers' transaction.max.timeout.ms above the longest outage."
      );
    }
    case "JournalOverflowed":
      return (
        `Up to ${extent} events ${markers.JournalOverflowed} ${job} read them, so its results may lack them. ` +
        "Raise the journal's capacity, which all partitions share, or its time-to-live-seconds. " +
        "Then stop and start the cluster, because a journal keeps its settings through a rolling update."
      );
    case "DroppedAsLate":
      return (
        `${markers.DroppedAsLate} ${job} read a record that is dated in the future, so its results lack them. That record is at ${extent}. ` +
        "To read them again, seek to the offset after it, and reset the watermark."
      );
  }
}

/** Returns the reasons of the losses that a condition's message reports, and its previous message did not. */
export function newlyReportedLosses(before = "", now = ""): LossReason[] {
  return recordLossReasons.filter((reason) => now.split(markers[reason]).length > before.split(markers[reason]).length);
}
