/**
 * The number of partitions that a save reads concurrently, and the number of files that a restore reads concurrently.
 */
export const streamCounts = { save: 8, restore: 4 } as const;
