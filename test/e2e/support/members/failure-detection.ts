/**
 * Engine properties for tests that split the network or freeze members. All values are in seconds. By default, a member
 * is considered lost after one minute, and members search for other clusters to merge with after five.
 *
 * With a heartbeat timeout of 10 s, members on two busy cores expel each other. A partition migration that gets no
 * response from such a member blocks all others until its own timeout, which is 300 s by default.
 */
export const fastFailureDetection = {
  "hazelcast.heartbeat.interval.seconds": "1",
  "hazelcast.max.no.heartbeat.seconds": "20",
  "hazelcast.mastership.claim.timeout.seconds": "20",
  "hazelcast.partition.migration.timeout": "30",
  "hazelcast.merge.first.run.delay.seconds": "10",
  "hazelcast.merge.next.run.delay.seconds": "5",
};

/**
 * With `Ping`, only the ping detector removes a member before the engine's default timeout. `JET_TEST_PINGS` overrides
 * the test's choice with 1 or 0.
 */
export function testedDetection(usual: "Ping" | "Heartbeat") {
  const { JET_TEST_PINGS: pings = usual === "Ping" ? "1" : "0" } = process.env;
  return pings === "1"
    ? {
        network: { failureDetection: "Ping" as const },
        properties: { ...fastFailureDetection, "hazelcast.max.no.heartbeat.seconds": "60" },
      }
    : { network: {}, properties: fastFailureDetection };
}
