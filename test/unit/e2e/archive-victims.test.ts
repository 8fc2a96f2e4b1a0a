import { expect, test } from "vitest";
import { chosenMembers } from "../../e2e/support/archive/archive-victims.ts";

const pod = (name: string) => ({ metadata: { name, uid: name, resourceVersion: "1" } });
const members = ["vault-2", "vault-0", "vault-1"].map(pod);

test.each([
  ["all", ["vault-0", "vault-1", "vault-2"]],
  ["most", ["vault-0", "vault-2"]],
  ["master", ["vault-1"]],
  ["member", ["vault-0"]],
] as const)(
  "selects the pods for the victim '%s' among three members, of which the second is the master",
  (victim, names) => {
    const chosen = chosenMembers(victim, members, { size: 3, master: "vault-1" });
    expect(chosen.map(({ metadata }) => metadata.name)).toEqual(names);
    expect(chosenMembers(victim, members.slice(1), { size: 3, master: "vault-1" })).toEqual([]);
  },
);
