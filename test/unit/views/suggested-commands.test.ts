import { expect, test } from "vitest";
import { type CommandFormatter, withConnectionFlags } from "../../../src/views/suggested-commands.ts";
import { cluster } from "../cli/cluster-fixture.ts";

const session: CommandFormatter = {
  kubectl: (command) => command.replaceAll("kubectl ", "kubectl --context=test "),
  plugin: (rest) => `kubectl jet ${rest} --context=test`,
};

test("a job that is named like a command does not keep the user's context out of that command", () => {
  const jobs = [{ id: "0a1b-2c3d-4e5f-0002", name: "kubectl delete", status: "RUNNING" }];
  const obstacle = { check: "Failed", observed: "job kubectl delete failed", command: "kubectl delete pod orders-0" };
  expect(withConnectionFlags(session, cluster("orders", { jobs }), obstacle)).toEqual({
    ...obstacle,
    command: "kubectl --context=test delete pod orders-0",
  });
});

test("the content of a patch is left unchanged", () => {
  const patch = `--patch='{"dropStateOf":["kubectl logs"]}'`;
  const obstacle = { check: "Failed", observed: "", command: `kubectl patch jetjob fraud ${patch}` };
  const { command } = withConnectionFlags(session, cluster("orders"), obstacle);
  expect(command).toBe(`kubectl --context=test patch jetjob fraud ${patch}`);
});
