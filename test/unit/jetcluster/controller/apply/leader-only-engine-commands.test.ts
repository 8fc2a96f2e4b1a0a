import { describe, expect, test } from "vitest";
import { guardCommands } from "../../../../../src/jetcluster/controller/apply/leader-only-engine-commands.ts";
import type { EngineCommands } from "../../../../../src/jetcluster/controller/apply/send-engine-commands.ts";
import { NotLeaderError } from "../../../../../src/kube/errors.ts";
import { observe } from "../../core/observation-fixture.ts";

const { signal } = new AbortController();
const observation = observe({ size: 3 });

const commands: Record<string, (engine: EngineCommands) => Promise<void>> = {
  changeState: (engine) => engine.changeState(observation, "ACTIVE", signal),
  suspendJob: (engine) => engine.suspendJob(observation, { job: "p" }, signal),
  resumeJob: (engine) => engine.resumeJob(observation, "p", signal),
  setProtection: (engine) => engine.setProtection(observation, "p", "On", signal),
  announceGroup: (engine) => engine.announceGroup(observation, [], signal),
  lowerQuorums: (engine) => engine.lowerQuorums(observation, 3, signal),
};

describe.each(Object.entries(commands))("%s", (name, send) => {
  test("is sent to the engine while this process is the leader", async () => {
    const sent: string[] = [];
    await send(guardCommands(recordingCommands(sent), () => true));
    expect(sent).toEqual([name]);
  });

  test("is not sent after this process has lost leadership", async () => {
    const sent: string[] = [];
    await expect(send(guardCommands(recordingCommands(sent), () => false))).rejects.toThrow(NotLeaderError);
    expect(sent).toEqual([]);
  });
});

function recordingCommands(sent: string[]): EngineCommands {
  return {
    changeState: async () => void sent.push("changeState"),
    suspendJob: async () => void sent.push("suspendJob"),
    resumeJob: async () => void sent.push("resumeJob"),
    setProtection: async () => void sent.push("setProtection"),
    lowerQuorums: async () => void sent.push("lowerQuorums"),
    announceGroup: async () => void sent.push("announceGroup"),
    contradicting: async () => [],
  };
}
