import { testKills } from "../support/archive/archive-sweep.ts";

/**
 * When more members fail than there are partition backups, the cluster is restored from its newest archive, which is
 * never lost.
 */
testKills([["all"], ["most"]]);
