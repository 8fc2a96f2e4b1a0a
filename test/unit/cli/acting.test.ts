import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { JetCluster } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../src/api/jetcluster/names.ts";
import { naming } from "../../naming.ts";
import { type ApiServer, apiServer, now, touch } from "./api-server.ts";
import { cluster, lost } from "./clusters.ts";

let api: ApiServer;
beforeEach(async () => {
  api = await apiServer();
});
afterEach(() => api.stop());

function has(one: JetCluster): JetCluster {
  api.objects["jetclusters"] = [one];
  return one;
}

const writes = () => api.requests.filter((request) => !request.startsWith("GET "));

describe("stop and start", () => {
  test("set spec.suspend, and say how to wait for it", async () => {
    const orders = has(cluster("orders"));
    const stopped = await api.plugin("stop", "orders");
    expect(stopped).toMatchObject({ code: 0, printed: naming(/^shop\/orders: /) });
    expect(stopped.complained).toContain("kubectl wait jetcluster orders -n shop --for=condition=Suspended");
    expect(orders.spec.suspend).toBe(true);
    expect((await api.plugin("start", "jetcluster.jet-operator.io/orders")).code).toBe(0);
    expect(orders.spec.suspend).toBe(false);
  });

  test("write nothing where it is so already", async () => {
    has(cluster("orders", {}, { suspend: true }));
    const { code, printed } = await api.plugin("stop", "orders", "-o", "json");
    expect({ code, ...JSON.parse(printed) }).toMatchObject({ code: 0, name: "orders", changed: false });
    expect(writes()).toEqual([]);
  });

  test("start takes another size along", async () => {
    const orders = has(cluster("orders", {}, { suspend: true }));
    await api.plugin("start", "orders", "--replicas=5");
    expect(orders.spec).toMatchObject({ suspend: false, replicas: 5 });
  });

  test("start asks for the size of a cluster that was stopped by replicas: 0, and names what it was", async () => {
    const orders = has(cluster("orders", {}, { replicas: 0 }));
    const refused = await api.plugin("start", "orders");
    expect(refused).toMatchObject({ code: 1, complained: expect.stringContaining("--replicas=3") });
    expect(await api.plugin("start", "orders", "--replicas", "3")).toMatchObject({ code: 0 });
    expect(orders.spec.replicas).toBe(3);
  });

  test("start changes the size of no cluster that runs", async () => {
    has(cluster("orders"));
    const refused = await api.plugin("start", "orders", "--replicas=5");
    expect(refused).toMatchObject({
      code: 1,
      complained: expect.stringMatching(/kubectl --kubeconfig\S* ?\S* scale jetcluster orders -n shop --replicas=5/),
    });
    expect(writes()).toEqual([]);
  });

  test("say that a paused cluster does nothing", async () => {
    const orders = cluster("orders");
    has({ ...orders, metadata: { ...orders.metadata, annotations: { [annotation.paused]: "true" } } });
    expect((await api.plugin("stop", "orders")).complained).toContain("jet-operator.io/paused-");
  });
});

describe("an edit between our look and our write", () => {
  /** Another user writes right before each of our first writes. */
  function editBefore(times: number, edit: (cluster: JetCluster) => void): JetCluster {
    const orders = has(cluster("orders"));
    let left = times;
    api.instead = ({ method }) => {
      if (method === "PATCH" && left > 0) {
        left -= 1;
        edit(orders);
        touch(orders, true);
      }
      return false;
    };
    return orders;
  }

  test("stays, and ours comes beside it", async () => {
    const orders = editBefore(1, (each) => {
      each.metadata.annotations = { theirs: "kept" };
      each.spec.replicas = 5;
    });
    expect((await api.plugin("restart", "orders")).code).toBe(0);
    expect(orders.spec.replicas).toBe(5);
    expect(orders.metadata.annotations).toEqual({
      theirs: "kept",
      [annotation.restartAt]: new Date(now).toISOString(),
    });
  });

  test("makes a restart impossible where it stops the cluster", async () => {
    const orders = editBefore(1, (each) => {
      each.spec.suspend = true;
    });
    expect(await api.plugin("restart", "orders")).toMatchObject({
      code: 1,
      complained: expect.stringContaining("kubectl jet start orders"),
    });
    expect(orders.metadata.annotations).toBeUndefined();
  });

  test("again and again ends with 1, and nothing of ours is written", async () => {
    const orders = editBefore(100, () => {});
    expect(await api.plugin("stop", "orders")).toMatchObject({
      code: 1,
      complained: naming("shop/orders"),
    });
    expect(orders.spec.suspend).toBe(false);
  });

  test("is no excuse to touch another cluster of the name", async () => {
    const orders = editBefore(1, (each) => {
      each.metadata.uid = "another";
      each.metadata.deletionTimestamp = "2026-01-01T12:00:00Z";
    });
    expect(await api.plugin("stop", "orders")).toMatchObject({
      code: 1,
      complained: naming("shop/orders"),
    });
    expect(orders.spec.suspend).toBe(false);
  });
});

describe("accept", () => {
  test("without an action shows what can be accepted, and writes nothing", async () => {
    has(lost("stock"));
    const { code, printed } = await api.plugin("accept", "stock");
    expect(code).toBe(0);
    expect(printed.split("\n").map((line) => line.split("\t")[0])).toEqual([
      "ACTION",
      "restore-archive",
      "lose-data",
      "",
    ]);
    expect(writes()).toEqual([]);
  });

  test("writes the annotation that status asks for", async () => {
    const stock = has(lost("stock"));
    expect((await api.plugin("accept", "stock", "lose-data")).code).toBe(0);
    expect(stock.metadata.annotations).toEqual({ [annotation.accept]: "uid-stock/3/lose-data" });
  });

  test("lose-data confirms a loss that has happened, as it always has", async () => {
    const stock = has(
      JSON.parse(JSON.stringify(lost("stock")).replaceAll("lose-data", "acknowledge-loss")) as JetCluster,
    );
    expect(await api.plugin("accept", "stock", "lose-data")).toMatchObject({ code: 0 });
    expect(stock.metadata.annotations).toEqual({ [annotation.accept]: "uid-stock/3/acknowledge-loss" });
  });

  test("takes the number along that tells a second loss from the first", async () => {
    const stock = has(JSON.parse(JSON.stringify(lost("stock")).replaceAll("/lose-data", "/lose-data/2")) as JetCluster);
    await api.plugin("accept", "stock", "lose-data");
    expect(stock.metadata.annotations).toEqual({ [annotation.accept]: "uid-stock/3/lose-data/2" });
  });

  const edited = lost("stock");
  touch(edited, true);
  test.each([
    ["nothing is lost", cluster("stock"), "restore-archive", "stock"],
    ["something else is asked for", lost("stock"), "lower-job-quorum", "restore-archive, lose-data"],
    ["status speaks of an earlier spec", edited, "lose-data", "stock"],
  ])("accepts nothing in advance: %s", async (_, one, action, named) => {
    has(one);
    expect(await api.plugin("accept", "stock", action)).toMatchObject({ code: 1, complained: naming(named) });
    expect(writes()).toEqual([]);
  });

  test("takes no offer from the text of a message, which may quote a job's name", async () => {
    const stock = lost("stock");
    stock.status!.acceptances = [];
    has(stock);
    expect((await api.plugin("accept", "stock", "lose-data")).code).toBe(1);
  });
});
