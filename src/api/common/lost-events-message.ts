const marker = "left an event journal before";

/** The count includes events that the source would have filtered out. */
export function describeLostEvents(job: string, events: number): string {
  return (
    `Up to ${events} events ${marker} ${job} read them, so its results may lack them. ` +
    "Raise the journal's capacity, which all partitions share, or its time-to-live-seconds. " +
    "Then stop and start the cluster, because a journal keeps its settings through a rolling update."
  );
}

/** Whether a condition's message reports lost events that its previous message did not. */
export function beginsToReportLostEvents(before = "", now = ""): boolean {
  return now.split(marker).length > before.split(marker).length;
}
