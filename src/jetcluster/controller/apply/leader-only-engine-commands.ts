import { NotLeaderError } from "../../../kube/errors.ts";
import type { EngineCommands } from "./send-engine-commands.ts";

/**
 * Wraps the engine commands so that they are sent only while `mayCommand` returns true. Unlike an API server write, an
 * engine command has no preconditions. A process that was paused and lost the lease could otherwise set ACTIVE and undo
 * its successor's PASSIVE.
 * @throws NotLeaderError instead of sending the command.
 */
export function guardCommands(engine: EngineCommands, mayCommand: () => boolean): EngineCommands {
  const requireLeadership = (command: string): void => {
    if (!mayCommand()) throw new NotLeaderError(command);
  };
  return {
    async changeState(observation, to, signal) {
      requireLeadership(`cluster state ${to}`);
      await engine.changeState(observation, to, signal);
    },
    async suspendJob(observation, which, signal) {
      requireLeadership(`suspend job ${which.job}`);
      await engine.suspendJob(observation, which, signal);
    },
    async resumeJob(observation, job, signal) {
      requireLeadership(`resume job ${job}`);
      await engine.resumeJob(observation, job, signal);
    },
    async setProtection(observation, job, to, signal) {
      requireLeadership(`protection of job ${job} ${to}`);
      await engine.setProtection(observation, job, to, signal);
    },
    async lowerQuorums(observation, size, signal) {
      requireLeadership(`quorums for ${size} members`);
      await engine.lowerQuorums(observation, size, signal);
    },
    async announceGroup(observation, group, signal) {
      requireLeadership("the announcement of a group");
      await engine.announceGroup(observation, group, signal);
    },
    contradicting: (observation, state, signal) => engine.contradicting(observation, state, signal),
  };
}
