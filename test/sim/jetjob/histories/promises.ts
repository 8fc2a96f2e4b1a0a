/**
 * What the manual promises a user, whatever they did before. The rules know only the objects, the events, the members'
 * data and the committed output. They call nothing of the planner.
 */

import { jetJobResource } from "../../../../src/api/jetjob/labels-annotations-and-names.ts";
import { spec as jetJobSpec } from "../../../../src/api/jetjob/spec.ts";
import { resources } from "../../../../src/kube/resource-types.ts";
import { applyMergePatch } from "../../../../src/lib/merge-patch.ts";
import type { Commit } from "../../model/api-server.ts";
import { type Deployment, emptyState, type JobState } from "../../model/deployment.ts";
import { completeState, exportedSnapshotMapName } from "../../model/maps.ts";
import { outcomeOf } from "../convergence.ts";
import { isImported } from "../imports.ts";
import { behaviorOf, mainClassOf, requestedProgram } from "../programs.ts";
import { jobName, type User } from "./user.ts";

export type PromiseName =
  "onlyNamedPrograms" | "backlogGoesToEdit" | "keptCanBeReturnedTo" | "deletedStartsClean" | "endsRunning";

interface Moment {
  readonly program: string;
  readonly position: number;
}

const keptMillis = 23 * 3_600_000;

export class Promises {
  readonly #user: User;
  /** The programs that may produce output, oldest first: the one in the spec, and those that it has yet to replace. */
  #named: string[] = [];
  /** The last output of the state that still exists, and whether the present JetJob has ever asked for its program. */
  #last: (Moment & { isNamed: boolean }) | undefined;
  /** What the last successful upgrade has replaced. A return to the previous program is not offered to be undone. */
  #kept: (Moment & { readonly until: number; readonly isProgramKept: boolean }) | undefined;
  #isKeepingAccepted = false;
  /** The program that was in use when the stopped cluster's JetJob was edited, if its successor has no fault. */
  #corrected: string | undefined;
  /** Whether the present JetJob has had any output. Until then, it has no state to lose. */
  #hasRun = false;
  #isStateGone = false;
  /** Whether the JetJob has reported a loss since its last output. What follows is a new deployment, and no upgrade. */
  #hasReportedLoss = false;
  /** True from a moment without any of the three objects until the next output or deletion. */
  isWiped = false;

  constructor(user: User) {
    this.#user = user;
    const { world } = user;
    world.base.api.listen((commit) => this.#committed(commit));
    world.require("onlyNamedPrograms", { output: (_, __, { deployment, from }) => this.#unnamed(deployment, from) });
    world.require("backlogGoesToEdit", { output: (_, __, { deployment }) => this.#correctedRuns(deployment) });
    world.require("deletedStartsClean", { reported: () => this.#lossAfterWipe() });
    world.require(world.base.options.only ?? "userHistory", {
      output: (_, __, { deployment, from }) => void this.#produced(deployment, from),
    });
  }

  /** Checks what may take the operator a moment. */
  checkAtRest(): void {
    this.report("keptCanBeReturnedTo", this.#cannotReturn());
    this.report("deletedStartsClean", this.#unannouncedLeftover());
  }

  report(name: PromiseName, detail: string | undefined): void {
    const { base } = this.#user.world;
    if (detail !== undefined && (base.options.only ?? name) === name) base.violated(name, detail);
  }

  #committed({ resource, type, author, object }: Commit): void {
    const user = this.#user;
    if (resource === jetJobResource && author === "person" && type !== "DELETED") this.#jetJobWritten(type);
    const isDeletion = type === "DELETED" || object.metadata.deletionTimestamp !== undefined;
    if (author === "person" && isDeletion) {
      this.isWiped = false;
      this.#corrected = undefined;
    }
    if (!user.find("PVC") && user.world.base.pods.length === 0) {
      this.#isStateGone = true;
      Object.assign(user.world.base.archiveTruth, { stopped: undefined, lostSince: true });
      this.#last = undefined;
      this.#kept = undefined;
    }
    this.#hasReportedLoss ||= user.jetJob?.status?.blockedBy?.[0]?.check === "StateLost";
    this.isWiped ||= !user.jetJob && !user.find("JetCluster") && !user.find("PVC");
    const history = user.world.histories.get(jobName);
    if (history && this.#isStateGone && !this.#hasRun) history.committed = emptyState;
  }

  #jetJobWritten(type: Commit["type"]): void {
    const { jetJob } = this.#user;
    if (!jetJob) return;
    const program = requestedProgram(jetJob.spec);
    if (type === "ADDED") {
      // A manifest that the deleted JetJob had too continues its upgrade.
      if (!this.#named.includes(program)) this.#named = [];
      this.#hasRun = false;
    }
    if (this.#named.at(-1) !== program) {
      this.#corrected = this.#programBeforeCorrection(program);
      this.#named.push(program);
    }
    if (this.#last?.program === program && !this.#named.slice(0, -1).includes(program)) this.#named.unshift(program);
    if (this.#last) this.#last.isNamed = this.#named.includes(this.#last.program);
    this.#isKeepingAccepted ||= Object.values(jetJob.metadata.annotations ?? {})
      .join()
      .includes("keep-state");
  }

  #programBeforeCorrection(program: string): string | undefined {
    const { jetJob, world } = this.#user;
    const isStopped = jetJob?.status?.blockedBy?.[0]?.check === "ClusterStopped" && world.base.pods.length === 0;
    const inUse = this.#last?.program;
    const isPlainUpgrade = [program, inUse].every((each) => each !== undefined && behaviorOf(each) === "healthy");
    const isSettled = this.#named.length === 1 && this.#named[0] === inUse && !jetJob?.status?.rollout;
    return isStopped && isPlainUpgrade && isSettled && !jetJob.spec.startFrom ? inUse : undefined;
  }

  #correctedRuns({ program }: Deployment): string | undefined {
    if (this.#corrected === undefined) return undefined;
    this.#user.world.base.counters.add("checked: backlogGoesToEdit");
    return program === this.#corrected ? `${program} was replaced during a stop, but reads the backlog` : undefined;
  }

  #unnamed({ program, initialSnapshot }: Deployment, from: JobState): string | undefined {
    const user = this.#user;
    const { base } = user.world;
    // The JetJob of a cluster that is being deleted goes at once, and leaves the suspension to the cluster's stop.
    const cluster = user.find("JetCluster");
    if (!cluster || cluster.metadata.deletionTimestamp !== undefined) return undefined;
    base.counters.add("checked: onlyNamedPrograms");
    if (!user.jetJob) return `${program} produces output, but no JetJob exists`;
    if (!this.#named.includes(program))
      return `${program} produces output, but the JetJob has named only ${this.#named}`;
    const last = this.#last;
    const isAsked =
      this.#isKeepingAccepted ||
      user.jetJob.spec.startFrom?.snapshot === initialSnapshot ||
      isImported(initialSnapshot);
    if (!last || last.isNamed || isAsked || from.position === 0) return undefined;
    // The name of a JAR's program is its argument.
    const identify = user.language === "jar" ? String : mainClassOf;
    return identify(last.program) === identify(program)
      ? undefined
      : `${program} has taken over the position of the deleted ${last.program} unasked`;
  }

  #produced({ program, initialState }: Deployment, from: JobState): void {
    const { world } = this.#user;
    const last = this.#last;
    const job = world.base.engine.largest?.jobs.named(jobName);
    const isChange = last && (last.program !== program || last.position !== from.position);
    if (isChange) {
      const isUpgrade = from.position === initialState.position && !world.histories.get(jobName)?.mayGoBack;
      const isProgramKept = program !== last.program && program !== this.#kept?.program && !this.#hasReportedLoss;
      this.#kept = isUpgrade ? { ...last, until: world.base.timeline.now + keptMillis, isProgramKept } : undefined;
      this.#isKeepingAccepted = false;
    }
    this.#named = this.#named.slice(Math.max(0, this.#named.indexOf(program)));
    const position = initialState.position + (job?.snapshot?.id ?? -1) + 1;
    this.#last = { program, position, isNamed: this.#named.includes(program) };
    this.#hasRun = this.#user.world.base.cluster?.metadata.deletionTimestamp === undefined || this.#hasRun;
    this.#isStateGone = false;
    this.#hasReportedLoss = false;
    this.isWiped = false;
  }

  #cannotReturn(): string | undefined {
    const user = this.#user;
    const { engine, timeline, counters } = user.world.base;
    const kept = this.#kept;
    const { jetJob } = user;
    const side = engine.largest;
    const isAtRest = jetJob?.status?.phase === "RolledBack" || outcomeOf(jetJob) === "Ready";
    if (!kept || timeline.now > kept.until || !side || !jetJob || !isAtRest) return undefined;
    if (jetJob.status?.observedGeneration !== jetJob.metadata.generation || jetJob.status?.rollout) return undefined;
    if (side.jobs.named(jobName)?.status !== "RUNNING") return undefined;
    counters.add("checked: keptCanBeReturnedTo");
    const holdsState = (name: string | undefined) =>
      name !== undefined &&
      completeState(side.maps.read(exportedSnapshotMapName(name), side.jobs))?.position === kept.position;
    if (!jetJob.status?.snapshotCopies?.some(holdsState))
      return `no copy has the state of ${kept.program} at record ${kept.position}`;
    if (!kept.isProgramKept) return undefined;
    const patch = user.askForRollback("previous");
    if (typeof patch === "string") return `rollback refuses to return to ${kept.program}: ${patch}`;
    const spec = jetJobSpec.parse(applyMergePatch(jetJob.spec, patch));
    return requestedProgram(spec) === kept.program && holdsState(spec.startFrom?.snapshot)
      ? undefined
      : `rollback would not return to ${kept.program} at record ${kept.position}: ${JSON.stringify(patch)}`;
  }

  #lossAfterWipe(): string | undefined {
    const loss = this.#user.jetJob?.status?.blockedBy?.find(({ check }) => check === "StateLost");
    return this.isWiped && loss
      ? `everything was deleted, but the new JetJob reports that ${loss.observed}`
      : undefined;
  }

  #unannouncedLeftover(): string | undefined {
    const user = this.#user;
    const { api, events, counters } = user.world.base;
    if (!this.isWiped || user.jetJob || user.find("JetCluster")) return undefined;
    counters.add("checked: deletedStartsClean");
    const left = Object.values(resources).flatMap((resource) => api.list(resource));
    const lastEvent = events.findLast(({ involved }) => involved.metadata.name === jobName)?.message ?? "";
    const isAnnounced = (name: string) =>
      name === `${jobName}-job-ledger` && lastEvent.includes(`kubectl jet retained delete ${jobName}`);
    const unannounced = left.filter(({ metadata }) => !isAnnounced(metadata.name));
    return (
      unannounced[0] && `${unannounced.map(({ kind, metadata }) => `${kind}/${metadata.name}`)} remain unannounced`
    );
  }
}
