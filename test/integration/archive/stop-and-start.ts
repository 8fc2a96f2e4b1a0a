import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type JetCluster, type JetClusterSpecInput, jetClusterSpec } from "../../../src/api/jet-cluster.ts";
import { mapStoresOf } from "../../../src/api/map-stores.ts";
import type { Saved } from "../../../src/archive/work/result.ts";
import { readConfiguration } from "../../../src/core/desired/config-changes.ts";
import { configFacts } from "../../../src/core/desired/config-facts.ts";
import { engineOf } from "../../../src/core/evidence/capabilities.ts";
import { withFewerBackups } from "../../../src/core/evidence/few-backups.ts";
import { sqlObjectCount, structuresNotKept } from "../../../src/core/evidence/not-kept.ts";
import { podOrLoopbackAddresses } from "../../../src/engine/addresses.ts";
import { createMapFigures } from "../../../src/engine/map-figures.ts";
import { eventually } from "../engine/eventually.ts";
import { startCluster, type TestCluster } from "../engine/members.ts";
import { addressesOf } from "./archives.ts";
import { jobsOf } from "./jobs.ts";
import { beginWork } from "./program.ts";

export interface MemberSettings {
  readonly version: string;
  /** The content of `spec.config.hazelcast`. */
  readonly hazelcast?: Readonly<Record<string, Readonly<Record<string, object | boolean>>>>;
  readonly classPath?: readonly string[];
  /** The content of `spec.losslessRestart.archive.maps`. */
  readonly maps?: { readonly include?: string[] };
}

/** The archive program's result, or its message if it failed. */
type Outcome = Saved | string;

/** One real member that is stopped and started with the archive program, using the arguments that the operator would give it. */
export class RestartedMember implements AsyncDisposable {
  readonly #directory = mkdtempSync(join(tmpdir(), "jet-restarted-"));
  readonly places = {
    volume: mkdtempSync(join(this.#directory, "volume-")),
    lastWords: join(this.#directory, "result"),
  };
  #cluster: TestCluster | undefined;
  #settings: MemberSettings = { version: "" };
  #saved: Saved | undefined;

  get cluster(): TestCluster {
    if (!this.#cluster) throw new Error("no member has been started");
    return this.#cluster;
  }

  /** Replaces the running member with an empty one. */
  async start(settings: MemberSettings): Promise<void> {
    await this.#cluster?.[Symbol.asyncDispose]();
    const { version, classPath = [], hazelcast: { map = {}, ...sections } = {} } = settings;
    this.#settings = settings;
    const maps = map as Record<string, object>;
    this.#cluster = await startCluster({ version, size: 1, partitions: 7, classPath, maps, sections });
  }

  /** Sends commands of TestMember.java and returns the answer to the last one. */
  async run(...commands: readonly string[]): Promise<string> {
    let answer = "";
    for (const command of commands) answer = await this.cluster.members[0]!.command(command);
    return answer;
  }

  /** What the operator derives for the status, from metrics that were collected after this call. */
  async findings() {
    const marker = `marker-${Date.now()}`;
    await this.run(`fill __${marker} 1 1`);
    const asked = addressesOf(this.cluster).map((address) => ({ address, clusterName: this.cluster.name }));
    const read = () =>
      createMapFigures({ addresses: podOrLoopbackAddresses() }).read(asked, AbortSignal.timeout(60_000));
    const answer = await eventually(
      read,
      (now) => now.known && now.value.maps.some(({ name }) => name.endsWith(marker)),
    );
    await this.run(`clear __${marker}`);
    if (!answer.known || !answer.value.others.known) throw new Error("the member does not report what it holds");
    const held = { maps: answer.value.maps, ...answer.value.others.value };
    const running = { config: this.#config(), line: engineOf(this.#settings.version, "OpenSource").line };
    return {
      notKept: structuresNotKept(held, this.#spec(), running).map(({ kind, name }) => `${kind}/${name}`),
      fewerThanTwoBackups: withFewerBackups(held, 2),
      sqlObjects: sqlObjectCount(held),
    };
  }

  /** Saves the member as a stop does. After a failure the member is ACTIVE again. */
  async save(...flags: readonly string[]): Promise<Outcome> {
    const own = ["--uid=u", "--size=1", "--keep=2", `--declared=${JSON.stringify(this.#config()?.declared)}`];
    const work = await beginWork("save", this.cluster, this.places, [...own, ...this.#mapFlags(), ...flags]);
    let code: number | undefined;
    const ended = work.ended.then((exitCode) => {
      code = exitCode;
    });
    await eventually(work.ready, (isReady) => isReady || code !== undefined);
    if (code === undefined) await jobsOf(this.cluster).changeState("PASSIVE");
    await ended;
    const outcome = this.#outcome(code);
    if (typeof outcome === "string") await this.reactivate();
    else this.#saved = outcome;
    return outcome;
  }

  reactivate(): Promise<void> {
    return jobsOf(this.cluster).changeState("ACTIVE");
  }

  async restore(...flags: readonly string[]): Promise<Outcome> {
    const own = [`--generation=${this.#saved?.generation}`, `--digest=${this.#saved?.digest}`];
    const { ended } = await beginWork("restore", this.cluster, this.places, [...own, ...this.#mapFlags(), ...flags]);
    return this.#outcome(await ended);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster?.[Symbol.asyncDispose]();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #outcome(code: number | undefined): Outcome {
    const text = readFileSync(this.places.lastWords, "utf8");
    return code === 0 ? (JSON.parse(text) as Saved) : text;
  }

  #mapFlags(): string[] {
    const included = (this.#settings.maps?.include ?? []).map((name) => `--include=${name}`);
    return [`--map-stores=${JSON.stringify(mapStoresOf(this.#spec()))}`, ...included];
  }

  #spec(): JetCluster["spec"] {
    const { hazelcast = {}, maps = {} } = this.#settings;
    const input: JetClusterSpecInput = { config: { hazelcast }, losslessRestart: { archive: { maps } } };
    return jetClusterSpec.parse(input);
  }

  #config() {
    const file = JSON.stringify({ hazelcast: this.#settings.hazelcast ?? {} });
    return configFacts(readConfiguration({ "hazelcast.yaml": file }));
  }
}
