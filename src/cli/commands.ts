import { accept } from "./accept.ts";
import { backupCreate } from "./backup/create.ts";
import { backupList } from "./backup/list.ts";
import { backupRestore } from "./backup/restore.ts";
import { completion } from "./completion.ts";
import { importCommand } from "./import.ts";
import { jobs } from "./jobs.ts";
import { logs } from "./logs.ts";
import { plan } from "./plan.ts";
import { report } from "./report.ts";
import { restart } from "./restart.ts";
import { start } from "./start.ts";
import { status } from "./status.ts";
import { stop } from "./stop.ts";
import { why } from "./why.ts";

/** All commands, in the order in which the help lists them. */
export const commands = [
  status,
  why,
  plan,
  stop,
  start,
  restart,
  accept,
  backupCreate,
  backupList,
  backupRestore,
  jobs,
  logs,
  report,
  importCommand,
  completion,
];
