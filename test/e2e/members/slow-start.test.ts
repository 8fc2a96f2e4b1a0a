import { expect, onTestFinished, test } from "vitest";
import { label } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { until } from "../../cluster/run.ts";
import { testedEngines } from "../support/members/engines.ts";
import { disposableSpec, testedCluster } from "../support/members/jet-clusters.ts";
import { operatorFor } from "../support/operator/operator-for.ts";

const namespace = "jet-e2e-slow";

test.each(testedEngines)(
  "members of %s with a tenth of a CPU take minutes to start, and no probe restarts them",
  async (version) => {
    const operator = await operatorFor(namespace, { name: "slow", version });
    onTestFinished(() => operator.end(), 600_000);
    const cluster = testedCluster(namespace, "slow");
    await cluster.apply({
      ...disposableSpec,
      replicas: 3,
      version,
      losslessRestart: { mode: "Disabled" },
      resources: { requests: { cpu: "20m", memory: "300Mi" }, limits: { cpu: "100m", memory: "400Mi" } },
    });
    const readContainerField = (field: string) =>
      cluster.kubectl(
        ...["get", "pods", "--selector", `${label.cluster}=slow`],
        ...["-o", `jsonpath={.items[*].status.containerStatuses[*].${field}}`],
      );
    const allReady = async () => ((await readContainerField("ready")) === "true true true" ? true : undefined);
    await until("all members to be ready", allReady, { timeoutMillis: 1_200_000, everyMillis: 2_000 });
    expect(await readContainerField("restartCount")).toBe("0 0 0");
  },
  1_800_000,
);
