/** Models the engine clients of the JetJob controller, with commands that are lost, delayed or cut off by a crash. */

import type { JobDeployer, SnapshotLocation } from "../../../src/engine/deploy/job-deployer.ts";
import type { MemberTarget } from "../../../src/engine/jobs/client.ts";
import { type Answer, known, unknown } from "../../../src/engine/known-or-unknown.ts";
import type { JobEngineClients } from "../../../src/jetjob/controller/dependencies.ts";
import { OperatorCrash, type WriteOutcome } from "../model/client.ts";
import { beginForcedSuspension, createSimJobs } from "../model/engine-jobs.ts";
import type { Job } from "../model/jobs.ts";
import { completeState, exportedSnapshotMapName, snapshotMapName } from "../model/maps.ts";
import { isClosedToNewMembers, type Subcluster } from "../model/subcluster.ts";
import { createIdleJobPoller, type SharedProcess } from "../operator.ts";
import type { World } from "../world.ts";
import type { JobRequest, JobRunner } from "./job-runner.ts";
import { programInStatement } from "./programs.ts";

/** A command as the JetJob controller sends it, whether it arrives or not. */
export type Command =
  | { readonly kind: "Submit"; readonly key: string; readonly jobId: string | undefined }
  | { readonly kind: "Suspend" | "SuspendForcefully" | "Resume" | "Cancel"; readonly jobId: string }
  | { readonly kind: "DeleteSnapshot"; readonly name: string };

export interface ClientParts {
  readonly world: World;
  readonly runner: JobRunner;
  readonly process: SharedProcess;
  readonly onCommand: (command: Command) => void;
}

export function createJobEngineClients(parts: ClientParts): JobEngineClients {
  const { world, process } = parts;
  const jobs = createSimJobs(
    world.engine,
    world.engineFaults,
    () => world.snapshotTime(),
    () => {},
  );
  return {
    rest: process.rest,
    pooledJobs: createIdleJobPoller(jobs, process.rest),
    jobs: {
      exportedSnapshots: jobs.exportedSnapshots,
      storedEntries: jobs.storedEntries,
      suspend: (target, jobId, signal) =>
        send(parts, { kind: "Suspend", jobId }, () => jobs.suspend(target, jobId, signal)),
      resume: (target, jobId, signal) =>
        send(parts, { kind: "Resume", jobId }, () => jobs.resume(target, jobId, signal)),
    },
    deployer: {
      ...createReaders(world),
      ...createSubmitters(parts),
      ...createTerminators(parts),
      stamp: (target, name) => request(world, target, ({ maps }) => known(maps.stamps[name])),
      writeStamp: (target, name, stamp) =>
        change(world, target, "Done", ({ maps }) => void maps.writeStamp(name, stamp)),
      // The parts of an uploaded JAR are not modeled, so there are none to remove.
      removeJars: (target) => request(world, target, () => known("Done" as const)),
      holdsName: (target, jobId) =>
        request(world, target, (subcluster) => known(parts.runner.holdsName(subcluster, jobId))),
    },
  };
}

function createReaders(
  world: World,
): Pick<JobDeployer, "begin" | "preparation" | "copy" | "imported" | "discard" | "statefulVertices"> {
  return {
    preparation: (target, key) =>
      request(world, target, ({ maps }) => {
        const entry = maps.staging.get(key);
        return known(entry?.kind === "Prepared" ? entry : undefined);
      }),
    copy: (target, key) =>
      request(world, target, ({ maps }) => {
        const entry = maps.staging.get(key);
        return known(entry?.kind === "Prepared" || entry?.kind === "Imported" ? undefined : entry);
      }),
    imported: (target, key) =>
      request(world, target, ({ maps }) => {
        const entry = maps.staging.get(key);
        return known(entry?.kind === "Imported" ? entry : undefined);
      }),
    begin: (target, key) =>
      change(world, target, "Done", ({ maps }) => void maps.staging.set(`${key}/begin`, { kind: "Connected" })),
    discard: (target, key) => change(world, target, "Done", ({ maps }) => void maps.staging.delete(key)),
    statefulVertices: (target, of) => request(world, target, (subcluster) => readVertices(subcluster, of)),
  };
}

function readVertices({ jobs, maps }: Subcluster, of: SnapshotLocation): Answer<readonly string[]> {
  const job = "jobId" in of ? jobs.get(of.jobId) : undefined;
  const map = "exported" in of ? exportedSnapshotMapName(of.exported) : job && snapshotMapName(job);
  const state = map === undefined ? undefined : completeState(maps.read(map, jobs));
  return state ? known(state.vertices) : refusal("IncompleteSnapshot");
}

function createSubmitters(parts: ClientParts): Pick<JobDeployer, "submitJar" | "submitSql"> {
  const { world, runner } = parts;
  const submit = (
    target: MemberTarget,
    command: Command,
    describe: (subcluster: Subcluster) => JobRequest | undefined,
  ) =>
    send(parts, command, () =>
      change(world, target, "Done", (subcluster) => {
        const job = describe(subcluster);
        return job ? runner.submit(subcluster, job) : "NotPrepared";
      }),
    );
  return {
    submitJar: (target, { key, jobId, snapshot }) =>
      submit(target, { kind: "Submit", key, jobId }, ({ maps }) => {
        const entry = maps.staging.get(key);
        if (entry?.kind !== "Prepared" || entry.jobId !== jobId) return undefined;
        return { id: jobId, name: entry.name, program: entry.program, marker: undefined, initialSnapshot: snapshot };
      }),
    submitSql: (target, { name, statement, marker, snapshot }) =>
      submit(target, { kind: "Submit", key: marker, jobId: undefined }, () => ({
        id: undefined,
        name,
        program: programInStatement(statement),
        marker,
        initialSnapshot: snapshot,
      })),
  };
}

function createTerminators(parts: ClientParts): Pick<JobDeployer, "suspendForcefully" | "cancel" | "deleteSnapshot"> {
  const { world, runner } = parts;
  const terminate =
    (kind: "SuspendForcefully" | "Cancel", execute: (job: Job, subcluster: Subcluster) => void) =>
    (target: MemberTarget, jobId: string) =>
      send(parts, { kind, jobId }, () =>
        change(world, target, "Asked", (subcluster) => {
          const job = subcluster.jobs.get(jobId);
          if (!job) return "JobNotFoundException";
          if (kind !== "Cancel" && job.status !== "RUNNING") return "IllegalStateException";
          if (job.sinkOutage && job.status === "COMPLETING") return "IllegalStateException";
          execute(job, subcluster);
          return undefined;
        }),
      );
  return {
    suspendForcefully: terminate("SuspendForcefully", (job, subcluster) =>
      beginForcedSuspension(world.engine, subcluster, job),
    ),
    cancel: terminate("Cancel", (job, subcluster) => runner.cancel(job, subcluster)),
    deleteSnapshot: (target, name) =>
      send(parts, { kind: "DeleteSnapshot", name }, () =>
        change(world, target, "Done", ({ maps }) => void maps.deleteExportedSnapshot(name)),
      ),
  };
}

/** A member can take long to load a job's classes, so a submission can arrive after the operator has given it up. */
const maxDelayMillis = ({ kind }: Command) => (kind === "Submit" ? 45_000 : 3_000);

/** A schedule has few commands, so they fail more often than the writes to the API server. */
function commandOutcome(world: World): WriteOutcome {
  const outcome = world.nextWriteOutcome();
  if (world.hasFault("requests get stuck") && world.random.chance(0.3)) return "held";
  if (world.hasFault("responses get lost") && world.random.chance(0.3)) return "response-lost";
  return world.hasFault("writes fail") && world.random.chance(0.2) ? "not-sent" : outcome;
}

async function send<T>(parts: ClientParts, command: Command, deliver: () => Promise<Answer<T>>): Promise<Answer<T>> {
  const { timeline, random, counters } = parts.world;
  if (!parts.process.alive()) throw new OperatorCrash("this process has ended");
  const outcome = commandOutcome(parts.world);
  if (outcome !== "ok") counters.add(`fault: ${command.kind} ${outcome}`);
  if (outcome === "crash-before") throw new OperatorCrash(command.kind);
  parts.world.note(`${parts.process.name} sends ${JSON.stringify(command)}: ${outcome}`);
  parts.onCommand(command);
  if (outcome === "ok") return deliver();
  if (outcome === "held") {
    timeline.after(random.between(500, maxDelayMillis(command)), () => timeline.beside(deliver().then(() => {})));
  }
  if (outcome === "crash-after" || outcome === "response-lost") await deliver();
  if (outcome === "crash-after") throw new OperatorCrash(command.kind);
  return unknown("NoAnswer", "the connection was closed");
}

async function request<T>(world: World, { address }: MemberTarget, respond: (subcluster: Subcluster) => Answer<T>) {
  const { timeline, engine, engineFaults, network } = world;
  await timeline.sleep(engineFaults.latency());
  const subcluster = engine.joined.find((member) => member.address === address.host)?.subcluster;
  const isReached = !engineFaults.unanswered() && network.reachedByOperator(address.host);
  return subcluster && isReached ? respond(subcluster) : unknown("NoAnswer", "no answer");
}

/** @param execute Returns the name of the exception if the engine rejects the request. */
function change<T extends string>(
  world: World,
  target: MemberTarget,
  result: T,
  execute: (subcluster: Subcluster) => string | undefined,
): Promise<Answer<T>> {
  return request(world, target, (subcluster) => {
    const exception = isClosedToNewMembers(subcluster) ? "IllegalStateException" : execute(subcluster);
    return exception === undefined ? known(result) : refusal(exception);
  });
}

function refusal(exception: string): Answer<never> {
  return { ...unknown("Refused", exception), exception };
}
