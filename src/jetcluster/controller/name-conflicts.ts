/**
 * The child names that the last reconcile found in use by foreign objects. They are part of the next observation, where
 * they block the planner. They are held in memory only and are rediscovered after a restart.
 */
export interface NameConflicts {
  of(key: string): readonly string[];
  set(key: string, names: readonly string[]): void;
}

export function createNameConflicts(): NameConflicts {
  const byCluster = new Map<string, readonly string[]>();
  return {
    of: (key) => byCluster.get(key) ?? [],
    set(key, names) {
      if (names.length === 0) byCluster.delete(key);
      else byCluster.set(key, names);
    },
  };
}
