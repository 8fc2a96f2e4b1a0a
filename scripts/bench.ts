import process from "node:process";
import { benchArchive } from "./bench/archive.ts";
import { benchAutoscaling } from "./bench/autoscaling/autoscaling.ts";
import { benchBackup } from "./bench/backup.ts";
import { benchBackupLatency } from "./bench/backup-latency.ts";
import { benchCompact } from "./bench/compact/compact.ts";
import { benchDowntime } from "./bench/downtime/downtime.ts";
import { benchFirstStart } from "./bench/first-start.ts";
import { benchJobUpgrade } from "./bench/job-upgrade/job-upgrade.ts";
import { benchKafka } from "./bench/kafka.ts";
import { benchMemberFaults } from "./bench/member-faults.ts";
import { benchMigration } from "./bench/migration.ts";
import { benchPromotion } from "./bench/promotion.ts";
import { benchRestoreMap } from "./bench/restore-map.ts";
import { benchResults } from "./bench/results.ts";
import { benchSave } from "./bench/save.ts";
import { benchScale } from "./bench/scale/scale.ts";
import { benchStatus } from "./bench/status.ts";
import { benchSubmit } from "./bench/submit.ts";
import { benchTls } from "./bench/tls/tls.ts";
import { abortOnTerminationSignal, StageFailed } from "./stages.ts";

/**
 * Runs one of the benchmarks on this machine:
 * - `npm run bench -- archive [--directory=…] [--rounds=…] [--archives=…]`
 * - `npm run bench -- autoscaling`
 * - `npm run bench -- backup [--directory=…] [--rounds=…] [--megabytes=…] [--bytes-per-second=…]`
 * - `npm run bench -- backup-latency [--rounds=…] [--workloads=…]`
 * - `npm run bench -- compact [--rounds=…]`
 * - `npm run bench -- downtime [--rounds=…] [--operations=…] [--workloads=…] [--sides=…] [--json=FILE] [--logs=DIRECTORY]`
 * - `npm run bench -- first-start [--against=COMMIT] [--rounds=…] [--open]`
 * - `npm run bench -- job-upgrade [--megabytes=…] [--rounds=…] [--members=…] [--json=FILE]`
 * - `npm run bench -- kafka [--rounds=…]`
 * - `npm run bench -- member-faults [--faults=…] [--sides=…]`
 * - `npm run bench -- restore-map [--rounds=…] [--megabytes=…]`
 * - `npm run bench -- migration [--rounds=…] [--entries=…]`
 * - `npm run bench -- promotion`
 * - `npm run bench -- results [--rounds=…]`
 * - `npm run bench -- save [--against=COMMIT] [--rounds=…] [--workloads=1000x100,1000x100+ttl] [--members=…] [--cpus=…]
 * [--maps=0,1000] [--thread-percent=…] [--volume-megabytes=…]`
 * - `npm run bench -- scale [--clusters=…] [--jobs=…] [--against=COMMIT] [--memory=MiB] [--rest=SECONDS] [--json=FILE]
 * [--tls=Disabled] [--short] [--profile=DIRECTORY]`
 * - `npm run bench -- status [--against=COMMIT] [--rounds=…]`
 * - `npm run bench -- submit [--rounds=…] [--megabytes=…]`
 * - `npm run bench -- tls [--rounds=…] [--millis=…] [--workloads=1000x100]`
 */
const benchmarks: Readonly<Record<string, typeof benchArchive>> = {
  archive: benchArchive,
  autoscaling: benchAutoscaling,
  backup: benchBackup,
  "backup-latency": benchBackupLatency,
  compact: benchCompact,
  downtime: benchDowntime,
  "first-start": benchFirstStart,
  "job-upgrade": benchJobUpgrade,
  kafka: benchKafka,
  "member-faults": benchMemberFaults,
  "restore-map": benchRestoreMap,
  migration: benchMigration,
  promotion: benchPromotion,
  results: benchResults,
  save: benchSave,
  scale: benchScale,
  status: benchStatus,
  submit: benchSubmit,
  tls: benchTls,
};

const [name = "", ...argv] = process.argv.slice(2);
const bench = benchmarks[name];
if (!bench) {
  console.error(`bench "${name}": ${Object.keys(benchmarks).join(", ")} is accepted`);
  process.exit(2);
}
try {
  await bench(argv, abortOnTerminationSignal().signal);
} catch (error) {
  if (error instanceof RangeError) {
    console.error(error.message);
    process.exitCode = 2;
  } else if (error instanceof StageFailed) {
    // The child process has already printed the error.
    process.exitCode = 1;
  } else throw error;
}
