/** The map (on Jet 4.5, the replicated map) that holds SQL mappings, views, types and data connections. */
export const sqlCatalog = "__sql.catalog";

/**
 * The version upgrades across which the SQL catalog stays readable. The catalog's serialized form changes between minor
 * versions, and a catalog that cannot be read makes every SQL statement fail.
 * `test/integration/archive/sql-catalog.test.ts` checks each pair listed here.
 */
export const catalogUpgrades: readonly (readonly [from: string, to: string])[] = [
  ["5.2", "5.7"],
  ["5.5", "5.6"],
  ["5.5", "5.7"],
  ["5.6", "5.7"],
];

/** Whether members of version `to` can use a catalog that members of version `from` wrote. */
export function isCatalogCompatible(from: string, to: string): boolean {
  const [older, newer] = [from, to].map((version) => version.split(".").slice(0, 2).join("."));
  return older === newer || catalogUpgrades.some((pair) => pair[0] === older && pair[1] === newer);
}
