import { describe, expect, test } from "vitest";
import { ConfigError, loadConfig, usage } from "../../../src/config.ts";
import { naming } from "../../naming.ts";

const requiredEnvironment = { JET_OPERATOR_POD_NAME: "jet-operator-abc", JET_OPERATOR_POD_NAMESPACE: "jet-system" };

const load = (argv: string[] = [], environment: Record<string, string> = {}) =>
  loadConfig(argv, { ...requiredEnvironment, ...environment });

function configProblems(argv: string[], environment: Record<string, string> = {}): readonly string[] {
  try {
    load(argv, environment);
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
  return [];
}

describe("configuration", () => {
  test("requires only the operator's pod name and namespace", () => {
    expect(load()).toEqual({
      watchNamespaces: [],
      kubeconfig: undefined,
      pod: {
        name: "jet-operator-abc",
        namespace: "jet-system",
        labels: { "app.kubernetes.io/name": "jet-operator" },
      },
      metricsClients: [
        { podSelector: { matchLabels: { "app.kubernetes.io/name": "prometheus" } }, namespaceSelector: {} },
      ],
      leaderElection: {
        name: "jet-operator",
        namespace: "jet-system",
        leaseDurationMillis: 15_000,
        renewDeadlineMillis: 10_000,
        retryPeriodMillis: 2_000,
      },
      metrics: { host: undefined, port: 8080 },
      health: { host: undefined, port: 8081 },
      log: { level: "info", format: "json" },
      workers: 8,
      engineImages: {
        platform: "docker.io/hazelcast/hazelcast",
        platformEnterprise: "docker.io/hazelcast/hazelcast-enterprise",
        jet: "docker.io/hazelcast/hazelcast-jet",
        jetEnterprise: "docker.io/hazelcast/hazelcast-jet-enterprise",
      },
      archiveImage: undefined,
      archiveImagePullPolicy: "IfNotPresent",
    });
  });

  test.each(["jet-operator:0.1.0", "localhost:5000/jet-operator:0.1.0", "registry.example.com/a/b@sha256:"])(
    "accepts the operator images that the chart's schema accepts: %s",
    (image) => {
      const archiveImage = image.endsWith(":") ? image + "0".repeat(64) : image;
      expect(load([`--archive-image=${archiveImage}`]).archiveImage).toBe(archiveImage);
    },
  );

  test("prefers a flag to an environment variable, and a variable to the default", () => {
    const environment = { JET_OPERATOR_WORKERS: "12" };
    expect(load([], environment).workers).toBe(12);
    expect(load(["--workers=16"], environment).workers).toBe(16);
    expect(load(["--workers", "2"], environment).workers).toBe(2);
  });

  test("is deeply frozen", () => {
    const config = load();
    expect(() => Object.assign(config.leaderElection, { name: "other" })).toThrow(TypeError);
    expect(() => (config.metricsClients as unknown[]).push({})).toThrow(TypeError);
  });

  test("sorts and trims namespaces, and removes duplicates", () => {
    expect(load(["--watch-namespaces= shop, bank,shop,"]).watchNamespaces).toEqual(["bank", "shop"]);
  });

  test.each([
    ["127.0.0.1:9000", { host: "127.0.0.1", port: 9000 }],
    ["[::1]:9000", { host: "::1", port: 9000 }],
    [":0", { host: undefined, port: 0 }],
  ])("parses the bind address %s", (text, address) => {
    expect(load([`--metrics-bind-address=${text}`]).metrics).toEqual(address);
  });

  test.each([
    ["500ms", 500],
    ["3s", 3_000],
  ])("parses the duration %s", (text, millis) => {
    expect(load([`--leader-election-retry-period=${text}`]).leaderElection.retryPeriodMillis).toBe(millis);
  });

  test("parses the operator's pod labels and the metrics clients", () => {
    const config = load([
      "--pod-labels=app.kubernetes.io/name=jet-operator,app.kubernetes.io/instance=blue",
      '--metrics-clients=[{"namespaceSelector":{"matchLabels":{"team":"sre"}}}]',
    ]);
    expect(config.pod.labels).toEqual({
      "app.kubernetes.io/name": "jet-operator",
      "app.kubernetes.io/instance": "blue",
    });
    expect(config.metricsClients).toEqual([{ namespaceSelector: { matchLabels: { team: "sre" } } }]);
  });
});

describe("an invalid setting is rejected with its name, its value and the accepted values", () => {
  test.each([
    ["--workers=0", /^invalid --workers "0": .*\b1\b.*\b64\b/],
    ["--workers=4x", /^invalid --workers "4x": .*\b64\b/],
    ["--workers=", /^invalid --workers "": .*\b64\b/],
    ["--log-level=loud", /^invalid --log-level "loud": .*\berror, warn, info\b.*\bdebug\b/],
    ["--watch-namespaces=Shop", /^invalid --watch-namespaces "Shop": /],
    ["--metrics-bind-address=8080", /^invalid --metrics-bind-address "8080": .*host:port/],
    ["--metrics-bind-address=:70000", /^invalid --metrics-bind-address ":70000": .*host:port/],
    ["--pod-labels=", /^invalid --pod-labels "": .*key=value/],
    ["--hazelcast-image=hazelcast/hazelcast:5.7.0", /^invalid --hazelcast-image "hazelcast\/hazelcast:5\.7\.0": /],
    ["--leader-election-lease-duration=15", /^invalid --leader-election-lease-duration "15": .*\b15s\b/],
  ])("%s", (flag, problem) => {
    expect(configProblems([flag])).toEqual([expect.stringMatching(problem)]);
  });

  test.each(["{", "{}", "[{}]", '[{"ipBlock":{"cidr":"0.0.0.0/0"}}]', '[{"podSelector":{"matchLabel":{}}}]'])(
    "--metrics-clients=%s",
    (text) => {
      const [problem, ...others] = configProblems([`--metrics-clients=${text}`]);
      expect(problem).toEqual(naming(`--metrics-clients "${text}": `, "JSON"));
      expect(others).toEqual([]);
    },
  );

  test("an environment variable is reported under its own name", () => {
    expect(configProblems([], { JET_OPERATOR_LOG_FORMAT: "xml" })).toEqual([
      naming(/^invalid JET_OPERATOR_LOG_FORMAT "xml": .*\bjson\b.*\btext\b/),
    ]);
  });

  test.each([
    [["--worker=2"], /^unknown flag --worker; .* --watch-namespaces, /],
    [["--workers"], /^flag --workers needs a value/],
    [["--workers=1", "--workers=2"], /^flag --workers may only be given once/],
    [["serve"], /"serve"; .*--option=value/],
  ])("%j", (argv, problem) => {
    expect(configProblems(argv).join()).toMatch(problem);
  });

  test("all problems are reported at once", () => {
    const problems = configProblems(["--workers=x", "--log-level=x"], { JET_OPERATOR_POD_NAME: "x y" });
    expect(problems.map((problem) => problem.split(" ")[1])).toEqual([
      "JET_OPERATOR_POD_NAME",
      "--log-level",
      "--workers",
    ]);
  });

  test("the operator's own namespace has no default", () => {
    expect(() => loadConfig([], { JET_OPERATOR_POD_NAME: "x" })).toThrow(
      /--pod-namespace\b.*\bJET_OPERATOR_POD_NAMESPACE is required/,
    );
  });
});

describe("the leader must stop before another candidate can take over", () => {
  test.each([
    [["--leader-election-renew-deadline=15s"], /^--leader-election-renew-deadline .*\b15000 ms\b.*\b15000 ms\b/],
    [["--leader-election-retry-period=6s"], /^--leader-election-retry-period .*\b6000 ms\b.*\b10000 ms\b/],
    [["--leader-election-lease-duration=15500ms"], /^--leader-election-lease-duration .*\b15500 ms\b/],
    [["--health-bind-address=:8080"], /^--health-bind-address .*\b8080\b.*--metrics-bind-address\b/],
  ])("%j is rejected", (argv, accepted) => {
    expect(configProblems(argv).join()).toMatch(accepted);
  });
});

test("the usage text lists every option with its environment variable and default", () => {
  expect(usage()).toContain("--leader-election-retry-period  (JET_OPERATOR_LEADER_ELECTION_RETRY_PERIOD)");
  expect(usage()).toMatch(/ 2s$/m);
});
