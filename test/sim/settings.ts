const { JET_SIM_FULL, JET_SIM_SEED = "1" } = process.env;

/** A full run tests every crash variant at every write, and 2,000 storms. */
export const isFullRun = JET_SIM_FULL === "1";

/** Set `JET_SIM_SEED` to run with other seeds than the default ones. */
export const firstSeed = Number(JET_SIM_SEED);

/** The timeout of one test, in milliseconds. */
export const testTimeoutMillis = 6_000_000;

/** The workloads in which every component is killed at every step. */
export const killWorkloadNames: readonly string[] = isFullRun
  ? ["archive: stop and start", "archive: start with five", "archive: deleted and recreated"]
  : ["archive: stop and start"];
