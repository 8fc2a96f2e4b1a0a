import process from "node:process";

/**
 * Selects the Kubernetes cluster for this test worker. Test files run in two lanes at a time, or up to three with
 * JET_TEST_LANES. Each lane has its own cluster, so that files cannot affect each other. Setting JET_CLUSTER selects a
 * single lane in that cluster. This module runs before the test file's imports, which read the cluster name.
 */
const { JET_CLUSTER, VITEST_POOL_ID = "1" } = process.env;
Object.assign(process.env, { JET_CLUSTER: JET_CLUSTER ?? ["a", "c", "e"][Number(VITEST_POOL_ID) - 1] });
