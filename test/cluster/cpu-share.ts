/**
 * The resources of a test's own pods. Without a CPU request, a pod gets almost no time on a busy node, and a client
 * then needs minutes for one answer.
 */
export const cpuShare = { requests: { cpu: "50m" } } as const;
