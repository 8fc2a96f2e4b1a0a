/**
 * Sorts the plugin's commands by whether they write a JetCluster or a JetJob, which a GitOps tool may manage too. The Flux tests
 * must have a case for each command of their list, and edited-objects.test.ts fails for a command that is in none.
 */

/** In test/integration/cli/flux.test.ts. */
export const editingCommands = [
  "accept",
  "restart",
  "rollback",
  "seek",
  "snapshot",
  "start",
  "stop",
  "submit",
  "update-defaults",
] as const;

/** In test/e2e/install/flux.test.ts. */
export const editingCommandsWithMembers = ["backup restore", "retained delete"] as const;

export const otherCommands = [
  ...["backup create", "backup delete", "backup list", "cancel", "check", "client-jar", "completion", "dashboard"],
  ...["import", "jobs", "logs", "maps", "plan", "report", "retained list", "sql", "status", "why"],
];
