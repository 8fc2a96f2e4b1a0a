/** Changes to the nodes and the registry on which helper pods depend. */

import type { HelperTrouble } from "./helper-pods.ts";
import { editJob, type JobAction } from "./user-actions.ts";

export const troubleHelpers = (...troubles: HelperTrouble[]): JobAction => ({
  message: `lets the next helper pods be ${troubles.join(", ")}`,
  act: ({ helperEnvironment }) => void helperEnvironment.troubles.push(...troubles),
});

export const useNoRegistry: JobAction = {
  message: "loads images into the nodes without a registry",
  act({ helperEnvironment }) {
    helperEnvironment.hasRegistry = false;
  },
};

export const overwriteTag = (name: string): JobAction => ({
  message: `pushes a new jar to the tag of ${name}, and upgrades to arguments with which it fails`,
  act(world) {
    world.helperEnvironment.build += 1;
    editJob(world, name, ({ jar }) => ({ jar: { ...jar, arguments: ["incompatible_2"] } }));
  },
});
