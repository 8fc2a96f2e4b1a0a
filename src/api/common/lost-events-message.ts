const markers = {
  JournalOverflowed: "left an event journal before",
  OutputLost: "because Kafka aborted their transaction",
} as const;

interface Losses {
  /** The count includes events that the source would have filtered out. */
  readonly lostEvents?: number | undefined;
  readonly lostOutput?: number | undefined;
}

export function describeLostRecords(job: string, { lostEvents, lostOutput }: Losses): string[] {
  const events =
    `Up to ${lostEvents} events ${markers.JournalOverflowed} ${job} read them, so its results may lack them. ` +
    "Raise the journal's capacity, which all partitions share, or its time-to-live-seconds. " +
    "Then stop and start the cluster, because a journal keeps its settings through a rolling update.";
  const output =
    `${lostOutput} records that ${job} wrote are lost, ${markers.OutputLost} before the job could commit it. ` +
    "To write them again, start the job from an older snapshot. " +
    "Raise the sink's transaction.timeout.ms and the brokers' transaction.max.timeout.ms above the longest outage.";
  return [...(lostEvents ? [events] : []), ...(lostOutput ? [output] : [])];
}

/** Returns the reasons of the losses that a condition's message reports, and its previous message did not. */
export function newlyReportedLosses(before = "", now = ""): (keyof typeof markers)[] {
  return (["JournalOverflowed", "OutputLost"] as const).filter(
    (reason) => now.split(markers[reason]).length > before.split(markers[reason]).length,
  );
}
