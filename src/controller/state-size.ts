import type { JetCluster } from "../api/jet-cluster.ts";
import { port } from "../api/names.ts";
import type { Engine } from "../core/evidence/capabilities.ts";
import { withFewerBackups } from "../core/evidence/few-backups.ts";
import { sqlObjectCount, structuresNotKept } from "../core/evidence/not-kept.ts";
import type { ConfigFacts, KnownMember } from "../core/evidence/observation.ts";
import { isNews, type StateFacts, stateSizeOf } from "../core/evidence/state-size.ts";
import { ipOf } from "../core/evidence/views.ts";
import type { MapFigureSource } from "../engine/map-figures.ts";

/**
 * How much a stop would have to save, asked of the members seldom, and only while the cluster is whole and at rest. What is
 * answered stays the same until it has changed by much: status does not move with every entry. No pass waits for an answer.
 */
export interface StateSizeSource {
  /** @returns what was answered last; undefined before anything was answered */
  observe(key: string, question: SizeQuestion): StateFacts | undefined;
  forget(key: string): void;
  /** Ends what is being asked. */
  stop(): void;
}

export interface SizeQuestion {
  readonly cluster: JetCluster;
  /** What the members call their cluster now. */
  readonly clusterName: string;
  /** The configuration and the version that the members run with. */
  readonly config?: ConfigFacts | undefined;
  readonly engine?: Engine;
  /** All of a whole cluster at rest; none: nothing is asked now. */
  readonly members: readonly KnownMember[];
}

/** Each question makes three lines in every member's log: soon again while there is little to go by, and then seldom. */
const firstMillis = 60_000;
const everyMillis = 600_000;

interface Look {
  readonly at: number;
  /** Milliseconds that it stands for. */
  readonly stands: number;
  /** Another spec counts other maps, and may be about to stop the cluster; other members may hold something else. */
  readonly about: string;
  readonly facts: StateFacts;
}

/**
 * @param now milliseconds of a clock that only goes forward
 * @param changed told when there is another answer
 */
export function createStateSizeSource(
  figures: MapFigureSource,
  now: () => number,
  changed: (key: string) => void,
): StateSizeSource {
  const looks = new Map<string, Look>();
  const asking = new Map<string, AbortController>();
  const forget = (key: string) => {
    looks.delete(key);
    asking.get(key)?.abort();
    asking.delete(key);
  };
  const begin = async (key: string, question: SizeQuestion) => {
    const mine = new AbortController();
    asking.set(key, mine);
    const found = await ask(figures, question, mine.signal);
    if (asking.get(key) !== mine) return;
    asking.delete(key);
    const before = looks.get(key);
    const about = aboutOf(question);
    const facts = newer(before?.facts, found, before?.about === about);
    const stands = before && found.known ? Math.min(everyMillis, 2 * before.stands) : firstMillis;
    looks.set(key, { at: now(), stands, about, facts });
    if (facts !== before?.facts || about !== before.about) changed(key);
  };
  return {
    observe(key, question) {
      const { members } = question;
      const last = looks.get(key);
      const due = members.length > 0 && !asking.has(key) && !(last && isFresh(last, question, now()));
      if (due) void begin(key, question);
      const isOutdated = last !== undefined && asking.has(key) && last.about !== aboutOf(question);
      return isOutdated ? { ...last.facts, outdated: true } : last?.facts;
    },
    forget,
    stop() {
      for (const key of [...asking.keys()]) forget(key);
    },
  };
}

/** An answer that was not had takes nothing back. Before a stop, which begins with an edit, the newest figures are told. */
function newer(last: StateFacts | undefined, found: StateFacts, sameQuestion: boolean): StateFacts {
  if (!last?.known) return found;
  if (!found.known) return last;
  // The members may report their maps but fail to answer the other questions.
  const whole = found.notKept ? found : { ...last, ...found };
  return sameQuestion && !isNews(last, whole) ? last : whole;
}

/** A cluster at rest is observed again and again with the same question. */
const abouts = new WeakMap<SizeQuestion, string>();

function aboutOf(question: SizeQuestion): string {
  const { cluster, members } = question;
  const about =
    abouts.get(question) ?? [cluster.metadata.generation, ...members.map(({ uuid }) => uuid).sort()].join(" ");
  abouts.set(question, about);
  return about;
}

function isFresh({ at, stands, about }: Look, question: SizeQuestion, now: number): boolean {
  return about === aboutOf(question) && now - at < stands;
}

async function ask(
  figures: MapFigureSource,
  { cluster, clusterName, members, config, engine }: SizeQuestion,
  signal: AbortSignal,
): Promise<StateFacts> {
  const asked = members.flatMap(({ uuid, view }) => {
    const own = view.find((member) => member.uuid === uuid);
    return own ? [{ address: { host: ipOf(own.address), port: port.member }, clusterName }] : [];
  });
  const answer = await figures.read(asked, signal);
  if (!answer.known) return answer;
  const { maps, others } = answer.value;
  const size = { known: true, ...stateSizeOf(maps, cluster.spec) } as const;
  if (!others.known) return size;
  const held = { maps, ...others.value };
  const [fewBackups, sqlObjects] = [withFewerBackups(held, cluster.spec.backupCount), sqlObjectCount(held)];
  return {
    ...size,
    notKept: structuresNotKept(held, cluster.spec, { config, line: engine?.line }),
    ...(fewBackups.length > 0 && { fewBackups }),
    ...(sqlObjects > 0 && { sqlObjects }),
  };
}
