/** The steps of a user who starts the job from another cluster's copy. */

import { lookupMap } from "../../model/maps.ts";
import type { Random } from "../../model/random.ts";
import { recordImminentMemberLoss } from "../../storm.ts";
import { clearLookup, fillLookup } from "../imports.ts";
import { deleteObject, type Step } from "./steps.ts";

const fromCopy = (token: string, secret: string) => {
  const s3 = { bucket: "backups", prefix: "staging/orders", credentialsSecretRef: { name: secret } };
  return {
    startFrom: { snapshot: null, empty: null, token, copy: { s3, original: "Gone", maps: [{ name: lookupMap }] } },
  };
};

export const promote = (token: string, secret = "reader"): Step => ({
  message: `applies the manifests with the copy of the token ${token} and the Secret ${secret}`,
  act(user) {
    user.editManifest("JetJob", fromCopy(token, secret));
    user.apply();
  },
});

export const withdrawPromotion: Step = {
  message: "removes startFrom from the manifest",
  act(user) {
    user.editManifest("JetJob", { startFrom: null });
    user.apply();
  },
};

export const clearMap: Step = { message: "clears the map", seconds: 0, act: ({ world }) => clearLookup(world.base) };

export const fillMap: Step = { message: "writes to the map", act: ({ world }) => fillLookup(world.base) };

export const kills = {
  operator: {
    message: "kills the operator",
    act({ world: { base } }) {
      const process = base.operators.find(({ alive }) => alive);
      if (process) base.crashed(process);
    },
  },
  member: {
    message: "kills a member",
    act({ world: { base } }) {
      const { joined } = base.engine;
      if (joined.length < 3) return;
      recordImminentMemberLoss(base);
      base.engine.crash(base.random.pick(joined));
    },
  },
} satisfies Record<string, Step>;

/** A promotion takes about twenty seconds, at any of which something may be killed, a client may write, or the user may think again. */
export function randomPromotion(random: Random): Step[] {
  const interruption = random.pick<Step[]>([
    ...[kills.operator, kills.member, kills.member, withdrawPromotion, fillMap].map((step) => [step]),
    [deleteObject("JetJob"), withdrawPromotion],
  ]);
  const afterwards = random.pick([[], [promote("1", "renamed")], [promote("2")]]);
  return [{ ...promote("1"), seconds: random.between(0, 25) }, ...interruption, ...afterwards];
}
