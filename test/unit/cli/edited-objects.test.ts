import { expect, test } from "vitest";
import { commands } from "../../../src/cli/command-list.ts";
import { editingCommands, editingCommandsWithMembers, otherCommands } from "./edited-objects.ts";

test("each command is tested with Flux, or is known to edit no JetCluster and no JetJob", () => {
  const sorted = [...editingCommands, ...editingCommandsWithMembers, ...otherCommands];
  expect(sorted.toSorted()).toEqual(commands.map(({ name }) => name).toSorted());
});
