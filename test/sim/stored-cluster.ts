import { annotation } from "../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { WrittenLedger } from "../../src/jetcluster/core/ledger/ledger.ts";
import { readLedger } from "../../src/jetcluster/core/ledger/ledger-annotation.ts";
import { toStoredLoss } from "../../src/jetcluster/core/ledger/stored-loss.ts";
import { withLegacyOperation } from "../unit/jetcluster/core/legacy-ledger-fixture.ts";
import type { StoredObject } from "./model/api-server.ts";

export const clusterName = "c";

/**
 * Returns the ledger of a stored StatefulSet, parsed once for each object. It includes the record of the current
 * operation and the stored form of a loss, so that all operator releases are checked in the same way.
 */
export function storedLedger(statefulSet: StoredObject | undefined): WrittenLedger | undefined {
  if (!statefulSet) return undefined;
  const known = parsedLedgers.get(statefulSet);
  if (known) return known.ledger;
  const reading = readLedger(statefulSet.metadata.annotations?.[annotation.ledger]);
  const ledger = reading.kind === "ledger" ? withLegacyOperation(toStoredLoss(reading.ledger)) : undefined;
  parsedLedgers.set(statefulSet, { ledger });
  return ledger;
}

const parsedLedgers = new WeakMap<StoredObject, { readonly ledger: WrittenLedger | undefined }>();

/** The copy that a restore after a loss goes back to. */
export const offeredCopy = (ledger: WrittenLedger | undefined) => ledger?.lastGood ?? ledger?.archive;
