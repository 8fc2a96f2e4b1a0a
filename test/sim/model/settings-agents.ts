/** Models the mounted `settings.yaml` of each pod, and the agents that follow it (src/agent/jetagent/settings). */

import { annotation, childNames } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { known, unknown } from "../../../src/engine/known-or-unknown.ts";
import type { SettingsClient } from "../../../src/engine/member-settings.ts";
import type { SettingsReport } from "../../../src/hazelcast/agent/settings-report.ts";
import { at } from "../../../src/hazelcast/config-tree.ts";
import { readYaml } from "../../../src/jetcluster/core/desired/engine-config/read-write-yaml.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { sameJson } from "../../../src/lib/same-json.ts";
import type { World } from "../world.ts";
import type { Commit } from "./api-server.ts";
import { isAlive, type Member } from "./member.ts";

/** The names of map entries to which the members react. They accept any other edit. */
export const specialEntries = {
  invalid: "mistake",
  /** It can be added in place, but its map is in use by the time that it is removed. */
  inUse: "used",
  /** Its map comes into use between the check and the commit. */
  usedMeanwhile: "late",
} as const;

interface Agent {
  readonly template: string | undefined;
  /** The file whose settings the member has. */
  has: string;
  report: SettingsReport;
}

const header = (file: string, key: string) => new RegExp(`^# ${key}: (\\S+)$`, "m").exec(file)?.[1];
const mapsIn = (file: string) => at(readYaml(file), ["hazelcast", "map"]);
const hasEntry = (file: string, name: string) => at(mapsIn(file), [name]) !== undefined;
const needsRestart = { kind: "NeedsRestart", reason: "a map is in use" } as const;

export class SettingsAgents {
  /** Set once the user has corrected the entries on which the index of the invalid entry fails. */
  areEntriesCorrected = false;
  readonly #world: World;
  readonly #configMap: string;
  /** By pod UID. */
  readonly #mounted = new Map<string, string>();
  readonly #agents = new WeakMap<Member, Agent>();

  constructor(world: World, cluster: string) {
    this.#world = world;
    this.#configMap = childNames(cluster).config;
    world.api.listen((commit) => this.#committed(commit));
  }

  /** Returns undefined if the workload does not model the members' files. */
  settingsOf(member: Member): { readonly map: unknown; readonly logLevel: string | undefined } | undefined {
    const file = this.#agentOf(member)?.has;
    return file === undefined ? undefined : { map: mapsIn(file), logLevel: header(file, "log-level") };
  }

  hasMistake(file: string): boolean {
    return hasEntry(file, specialEntries.invalid) && !this.areEntriesCorrected;
  }

  readonly client: SettingsClient = {
    report: async ({ address }) => {
      const agent = this.#reach(address.host);
      return agent ? known(agent.report) : unknown("NoAnswer", "no answer");
    },
    check: async ({ address }, file) => {
      const agent = this.#reach(address.host);
      if (!agent) return unknown("NoAnswer", "no answer");
      if (this.hasMistake(file)) return known({ kind: "Invalid", reason: "an index fails" });
      return known(removesEntryInUse(agent, file) ? needsRestart : { kind: "Accepted" });
    },
  };

  #reach(host: string): Agent | undefined {
    const { engine, engineFaults } = this.#world;
    const member = engine.members.find((each) => each.address === host && isAlive(each));
    return member && engine.network.reachedByOperator(host) && !engineFaults.unanswered()
      ? this.#agentOf(member)
      : undefined;
  }

  /** A process starts with the mounted file. This is called before that changes, so the first call still sees it. */
  #agentOf(member: Member): Agent | undefined {
    const file = this.#mounted.get(member.podUid);
    if (file === undefined) return undefined;
    const agent = this.#agents.get(member) ?? {
      template: header(file, "template"),
      has: file,
      report: { hash: header(file, "hash") ?? "", outcome: { kind: "Applied" } },
    };
    this.#agents.set(member, agent);
    return agent;
  }

  #committed({ resource, type, object, before }: Commit): void {
    const { timeline, random } = this.#world;
    if (resource === resources.configMaps && object.metadata.name === this.#configMap) {
      for (const { metadata } of this.#world.pods)
        timeline.after(random.between(1_000, 90_000), () => this.#mount(metadata.uid ?? ""));
    }
    if (resource !== resources.pods) return;
    const [old, next] = [before, object].map((pod) => pod?.metadata.annotations?.[annotation.filesChangedAt]);
    if (type === "ADDED") this.#mount(object.metadata.uid ?? "");
    else if (old !== next) timeline.after(700, () => this.#mount(object.metadata.uid ?? ""));
  }

  #mount(podUid: string): void {
    const file = at(this.#world.api.get(resources.configMaps, this.#configMap), ["data", "settings.yaml"]);
    if (typeof file !== "string" || file === this.#mounted.get(podUid)) return;
    const member = this.#world.engine.members.find((each) => each.podUid === podUid && isAlive(each));
    const agent = member && this.#agentOf(member);
    this.#mounted.set(podUid, file);
    if (!agent || agent.template !== header(file, "template")) return;
    const isCaptured =
      hasEntry(file, specialEntries.usedMeanwhile) && !hasEntry(agent.has, specialEntries.usedMeanwhile);
    const fails = isCaptured || removesEntryInUse(agent, file);
    agent.report = { hash: header(file, "hash") ?? "", outcome: fails ? needsRestart : { kind: "Applied" } };
    if (!fails) agent.has = file;
  }
}

function removesEntryInUse({ has }: Agent, file: string): boolean {
  const entry = (text: string) => at(mapsIn(text), [specialEntries.inUse]);
  return entry(has) !== undefined && !sameJson(entry(has), entry(file));
}
