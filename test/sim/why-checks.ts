/** Checks the text that `kubectl jet why` would print after each status write. */

import { jetClusterResource } from "../../src/api/jetcluster/group-version-resource.ts";
import type { JetJob } from "../../src/api/jetjob/jet-job.ts";
import { jetJobResource } from "../../src/api/jetjob/labels-annotations-and-names.ts";
import { formatIncidents } from "../../src/cli/incident/format-incidents.ts";
import type { Terminal } from "../../src/cli/terminal-output-formatting.ts";
import { createCommandFormatter } from "../../src/views/suggested-commands.ts";
import { byOperator, type Invariant } from "./invariants/invariant.ts";
import type { World } from "./world.ts";

const output = { terminal: { columns: undefined, colors: false } as Terminal, commands: createCommandFormatter("") };

/** Returns the output for the cluster, followed by that for each JetJob alone. */
export function printWhy({ api, cluster, timeline: { now } }: World): string[] {
  const jobs = api.list(jetJobResource) as unknown as JetJob[];
  const selections = [
    { clusters: cluster ? [cluster] : [], jobs },
    ...jobs.map((job) => ({ clusters: [], jobs: [job] })),
  ];
  return selections.map((selection) => formatIncidents({ ...output, now }, selection));
}

export const whyIsClear: Invariant = {
  name: "whyIsClear",
  message: "kubectl jet why contradicts neither the members nor itself",
  committed(world, commit) {
    if (!byOperator(commit) || (commit.resource !== jetClusterResource && commit.resource !== jetJobResource))
      return undefined;
    const running = world.engine.joined.filter(({ joinedAt = 0 }) => world.timeline.now - joinedAt > 30_000).length;
    const [first] = printWhy(world).flatMap((text) => findContradiction(text, running)?.concat(`:\n${text}`) ?? []);
    return first;
  },
};

const offersWaiting = /^ {2}(Next|Helps) +(first wait|wait\b|no action)|without a command|clears by itself/im;
const requiresDecision = /your (decision|confirmation|consent)|until you decide|decide between/i;

export function findContradiction(text: string, runningMembers: number): string | undefined {
  if (runningMembers > 0 && /no member (is running|runs)/i.test(text)) return "it denies a running member";
  const blocks = text.split(/^(?=\S)/m);
  if (!/^.*nothing is blocked|^.*\n {2}Problem .+\n {2}State .+\n {2}Next .+|^$/.test(text))
    return "it lacks the summary";
  const aboutLoss = blocks
    .filter((block) => /^.*: \w*(Lost|MembersReplaced|Restoring|PodsLeaving)\b/.test(block))
    .join("");
  if ([...blocks, aboutLoss].some((cause) => offersWaiting.test(cause) && requiresDecision.test(cause)))
    return "it offers both waiting and a required decision";
  return blocks.some(meetsOwnRequirement) ? "its observation meets its requirement" : undefined;
}

function meetsOwnRequirement(block: string): boolean {
  const observed = /^ {2}(?:Problem|Seen) +(.*)/m.exec(block)?.[1] ?? "";
  const needed = /^ {2}(?:Needed +|Next +wait for )(.*)/m.exec(block)?.[1] ?? "";
  const state = /^cluster state (\w+)/.exec(needed)?.[1];
  if (state) return new RegExp(`state is ${state}(?! and)`).test(observed);
  const [, present = Number.NaN, size = Number.NaN] = /(\d+) of (\d+) (?:member|pod)/.exec(observed)?.map(Number) ?? [];
  if (/a majority|more than half/.test(needed)) return 2 * present > size;
  return (
    present >=
    (/^(all|every) /.test(needed)
      ? size
      : Number(/^(?:at least )?(\d+) (?:connected )?(?:member|pod)/.exec(needed)?.[1]))
  );
}
