import { expect, test } from "vitest";
import { extractTerminationCause } from "../../../../../src/jetcluster/core/messages/extract-termination-cause.ts";

const loading =
  "2026-01-01 12:00:00,000 [ INFO] [main] [c.h.i.c.AbstractConfigLocator]: Using configuration file at /x";
const stack = `${"\tat com.hazelcast.config.YamlConfigBuilder.build(YamlConfigBuilder.java:138)\n".repeat(30)}`;

const licenseOption = "-Dhazelcast.enterprise.license.key=yellowbird";
const jetStartScript = [
  "Prometheus enabled on port 8080",
  "########################################",
  "# JAVA=/usr/bin/java",
  `# JAVA_OPTS=${licenseOption}`,
  "# CLASSPATH=/opt/hazelcast-jet/lib",
  "########################################",
  "Starting Hazelcast Jet.",
  "++ dirname /opt/hazelcast-jet/bin/jet-start",
  `+ exec /usr/bin/java ${licenseOption} com.hazelcast.jet.server.JetMemberStarter`,
].join("\n");

/** The texts have the form in which Hazelcast 5.7.0 and the JVM print them. */
test.each<[string, string, string]>([
  [
    "a key that the engine does not know",
    `${loading}\nException in thread "main" extraneous key [mapp] is not permitted\n  instance location: ` +
      `#/hazelcast\n  keyword location: #/properties/hazelcast\n\n${stack}`,
    "extraneous key [mapp] is not permitted; instance location: #/hazelcast",
  ],
  [
    "a value that the engine does not know, with more after it than a log's tail has",
    `PER_NODEE is not a valid enum value\n  instance location: #/hazelcast/map\n\n${stack}\nUsage: hz start [-hV]\nStarts a member`,
    "PER_NODEE is not a valid enum value; instance location: #/hazelcast/map",
  ],
  ["a text whose beginning is lost", `half a line\nno room\n${"x".repeat(4_076)}`, `no room; ${"x".repeat(291)}`],
  [
    "a feature without a licence, after another stack trace that the log's tail begins in",
    `nFactory.java:135)\n${stack}\nException in thread "main" java.lang.IllegalStateException: CP subsystem is a licensed feature.\n${stack}`,
    "IllegalStateException: CP subsystem is a licensed feature.",
  ],
  [
    "the last cause of several",
    `com.hazelcast.core.HazelcastException: no start\n${stack}Caused by: java.net.UnknownHostException: orders\n${stack}\t... 12 more\n`,
    "UnknownHostException: orders",
  ],
  [
    "an option that Java does not know",
    "Unrecognized VM option 'Foo=3'\nError: Could not create the Java Virtual Machine.\nUsage: hz start [-v]\n  -h help",
    "Unrecognized VM option 'Foo=3'; Error: Could not create the Java Virtual Machine.",
  ],
  [
    "an error after the banner and the trace of the Jet 4.5 start script",
    `${jetStartScript}\nUnrecognized VM option 'Foo=3'`,
    "Unrecognized VM option 'Foo=3'",
  ],
  [
    "nothing but its log",
    `${loading}\n2026-01-01 12:00:01,000 [ERROR] [main] [c.h.s.i.o.OperationRunner]: \u001b[31mdisk full\u001b[m\n${loading}`,
    "disk full",
  ],
])("extracts the cause from %s", (_, text, cause) => {
  expect(extractTerminationCause(text)).toBe(cause);
});

test.each([undefined, "", `${loading}\n${loading}`, stack, jetStartScript])(
  "returns undefined if the message contains no cause",
  (text) => {
    expect(extractTerminationCause(text)).toBeUndefined();
  },
);

test.each([
  ["a password in a setting", "java.io.IOException: keyStorePassword=hunter2 is wrong", "hunter2"],
  ["a licence key in a sentence", "Licence key: ENTERPRISE#10N#a1b2c3 has expired", "a1b2c3"],
  ["a password in a URL", "java.sql.SQLException: jdbc:postgresql://shop:hunter2@db/orders refused", "hunter2"],
  ["something random", `token given: ${"a1B2".repeat(12)}`, "a1B2a1B2"],
  ["the lines around a mistake", ` in reader, line 3, column 5:\n    pin: 4711\n    ^`, "4711"],
])("hides %s", (_, text, secret) => {
  expect(extractTerminationCause(text) ?? "").not.toContain(secret);
});

test("limits the cause to 300 characters", () => {
  expect(extractTerminationCause(`java.lang.Error: ${"no ".repeat(600)}`)?.length).toBeLessThanOrEqual(300);
});
