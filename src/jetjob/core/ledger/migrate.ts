/**
 * Turns the ledgers and stamps of earlier releases into today's shape when they are read. Versions 1 to 6 differ only in
 * that each has added optional fields, so one step covers them all. A revision's `shape` is also part of the launcher's
 * report, so its own schema migrates it.
 */

import * as z from "zod";

/** The parts of versions 1 to 6 that version 7 stores differently. All other fields pass through. */
const version6 = z.looseObject({
  v: z.int().min(1).max(6),
  restart: z.object({ seen: z.string().optional(), afterRevision: z.int().optional() }).optional(),
  job: z.looseObject({ failure: z.looseObject({ at: z.string() }).optional() }).optional(),
  rollout: z
    .looseObject({
      failure: z
        .looseObject({ message: z.string(), uploadBytes: z.int().optional(), startedJobs: z.literal(true).optional() })
        .optional(),
    })
    .optional(),
  kafka: z
    .object({ skip: z.unknown().optional(), skipAddedAt: z.string().optional(), moving: z.unknown().optional() })
    .optional(),
  seeks: z.looseObject({ used: z.array(z.string()) }).optional(),
});

type Version6 = z.output<typeof version6>;

/** @returns the ledger in today's shape, which the caller validates. Anything but an earlier ledger is returned as it is. */
export function migrateLedger(stored: unknown): unknown {
  const { data } = version6.safeParse(stored);
  return toVersion8(data ? toVersion7(data) : stored);
}

/** A stamp had no version before 7. Its fields have kept their shape, because the members' agents read some of them. */
export function migrateStamp(stored: unknown): unknown {
  const { data } = z.looseObject({ v: z.never().optional() }).safeParse(stored);
  return toVersion8(data ? { ...data, v: 7 } : stored);
}

/** Version 8 only adds optional fields, for the forms of `spec.startFrom` that an older operator would misread. */
function toVersion8(stored: unknown): unknown {
  const { data } = z.looseObject({ v: z.literal(7) }).safeParse(stored);
  return data ? { ...data, v: 8 } : stored;
}

function toVersion7({ restart, job, rollout, kafka = {}, seeks, ...unchanged }: Version6) {
  const { used, ...seek } = seeks ?? {};
  return {
    ...unchanged,
    v: 7,
    restart: restartState(restart),
    // A series of failures had no `since` at first, and later not until its second failure.
    ...(job && { job: { ...job, ...(job.failure && { failure: { since: job.failure.at, ...job.failure } }) } }),
    ...(rollout && { rollout: { ...rollout, ...(rollout.failure && { failure: withCause(rollout.failure) }) } }),
    ...(kafka.skip !== undefined && { skips: { ranges: kafka.skip, addedAt: kafka.skipAddedAt } }),
    ...(seeks && { seek: { ...seek, move: kafka.moving }, usedSeeks: used }),
  };
}

function restartState(restart: Version6["restart"]) {
  if (!restart) return { kind: "Unread" };
  return { kind: restart.afterRevision === undefined ? "Settled" : "Requested", ...restart };
}

type Failure = NonNullable<NonNullable<Version6["rollout"]>["failure"]>;

/**
 * Two causes were stored only as their sentence.
 * @foreign earlier release
 */
function withCause({ uploadBytes, startedJobs, ...failure }: Failure) {
  const having = (cause: object) => ({ ...failure, cause });
  if (uploadBytes !== undefined) return having({ code: "UploadTooLarge", bytes: uploadBytes });
  if (startedJobs) return having({ code: "StartedJobs" });
  if (failure.message.includes("is not stored in the cluster")) return having({ code: "JarNotStored" });
  if (failure.message.endsWith("the master holds its name for a job that it does not list"))
    return having({ code: "NameHeld" });
  return failure;
}
