import { expect, test } from "vitest";
import { runCommand } from "../../cluster/commands.ts";

test.each([
  [[], /^a command is missing\n.*up \[--nodes 1\|2\|3\].*down.*status.*kubectl/s],
  [["start"], /^"start" is not a command\n.*up \[--nodes/s],
  [["toString"], /^"toString" is not a command/],
  [["up", "--nodes", "4"], /^--nodes is "4"; accepted are 1, 2 and 3$/],
  [["up", "--nodes=0"], /^--nodes is "0"; accepted are 1, 2 and 3$/],
  [["up", "--nodes"], /^--nodes is ""; accepted are 1, 2 and 3$/],
  [["up", "--fresh"], /^up: "--fresh" is not known; accepted is --nodes with 1, 2 or 3$/],
  [["down", "now"], /^down: "now" is not known; accepted is --purge$/],
])("rejects the command line %j before doing anything", async (argv, message) => {
  await expect(runCommand(argv)).rejects.toThrow(message);
});
