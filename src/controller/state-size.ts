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
 * Measures how much state a stop would have to save. Members are queried rarely, and only while the cluster is complete
 * and in steady state. The result is updated only after a significant change, so that status does not change with every
 * entry. A reconcile never waits for a measurement.
 */
export interface StateSizeSource {
  /**
   * Starts a measurement if one is due.
   * @returns the last result, or undefined before the first one.
   */
  observe(key: string, question: SizeQuestion): StateFacts | undefined;
  forget(key: string): void;
  /** Aborts all measurements in progress. */
  stop(): void;
}

export interface SizeQuestion {
  readonly cluster: JetCluster;
  /** The cluster name that the members currently use. */
  readonly clusterName: string;
  /** The configuration and the version that the members run with. */
  readonly config?: ConfigFacts | undefined;
  readonly engine?: Engine;
  /** All members of a complete cluster in steady state. If the list is empty, no measurement starts. */
  readonly members: readonly KnownMember[];
}

/**
 * The first interval between measurements, which then doubles up to the maximum. It starts short while there is little
 * data, and grows because each request writes three lines to every member's log.
 */
const firstMillis = 60_000;
const everyMillis = 600_000;

interface Look {
  readonly at: number;
  /** How long the result is valid, in milliseconds. */
  readonly stands: number;
  /**
   * The generation and members that the result applies to. A new spec may count other maps or be about to stop the
   * cluster, and other members may hold other data.
   */
  readonly about: string;
  readonly facts: StateFacts;
}

/**
 * @param now returns monotonic time in milliseconds.
 * @param onChange called when the result changes.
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

/**
 * Chooses the result to report. A failed measurement keeps the previous result. After a spec edit, which is how a stop
 * begins, the newest statistics are always reported.
 */
function newer(last: StateFacts | undefined, found: StateFacts, sameQuestion: boolean): StateFacts {
  if (!last?.known) return found;
  if (!found.known) return last;
  // The members may report their maps but fail to respond to the other requests.
  const whole = found.notKept ? found : { ...last, ...found };
  return sameQuestion && !isNews(last, whole) ? last : whole;
}

/** Caches the key of each request, because an idle cluster is polled repeatedly with the same request object. */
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
