import type { JetClusterSpec } from "../jet-cluster.ts";

/** Returns the user's map configurations, keyed by map name, name pattern or `default`. */
export function userMapConfigs({ config }: Pick<JetClusterSpec, "config">): Record<string, Record<string, unknown>> {
  const maps = config?.hazelcast?.["map"];
  return Object.fromEntries(
    Object.entries(isObject(maps) ? maps : {}).map(([name, mapConfig]) => [name, isObject(mapConfig) ? mapConfig : {}]),
  );
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
