/** Whether TLS and the encryption of copies are in effect. The spec only asks for them, so "On" rests on the status. */

import { findCondition } from "../api/common/condition-and-blocker-entries.ts";
import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import { usesArchive } from "../api/jetcluster/spec/lossless-restart.ts";
import { wantsTls } from "../api/jetcluster/spec/tls.ts";

export interface Protection {
  /** `Off` is the user's choice, whereas `NotInEffect` differs from what the user has asked for. */
  readonly state: "On" | "Off" | "NotInEffect" | "Unknown";
  readonly message: string;
}

const unprocessed: Protection = { state: "Unknown", message: "The operator has not processed the current spec." };

/** A cluster can have TLS by default, which its stored spec does not show. */
export function summarizeTls(cluster: JetCluster): Protection {
  const { spec, status, metadata } = cluster;
  if (status?.observedGeneration !== metadata.generation) return unprocessed;
  const condition = findCondition(cluster, "TlsInEffect");
  if (condition) {
    const state = ({ True: "On", False: "NotInEffect", Unknown: "Unknown" } as const)[condition.status];
    return { state, message: condition.message };
  }
  if (wantsTls(spec) || status?.tls) return { state: "Unknown", message: "The status has no condition TlsInEffect." };
  return {
    state: "Off",
    message: "The members' traffic is not encrypted, and callers need no certificate. See spec.tls.",
  };
}

const field = "spec.losslessRestart.archive.encryption";

export function summarizeEncryption(cluster: JetCluster): Protection {
  const { spec, status, metadata } = cluster;
  const { encryption } = spec.losslessRestart.archive;
  const { archive, backupInBucket, lastBackupFailure } = status ?? {};
  if (!usesArchive({ cluster })) return { state: "Off", message: "The cluster makes no archives or backups." };
  if (!encryption) {
    const message = archive?.encryptedWith
      ? `New copies are not encrypted. The newest one is, and opens only while ${field} is set.`
      : `Archives and backups are not encrypted. See ${field}.`;
    return { state: "Off", message };
  }
  if (lastBackupFailure?.reason === "EncryptionKey")
    return { state: "NotInEffect", message: lastBackupFailure.message };
  const remedy = `To make a backup: kubectl jet backup create ${metadata.name} -n ${metadata.namespace}`;
  if (!archive) return { state: "Unknown", message: `No copy has tested the key yet. ${remedy}` };
  if (!archive.encryptedWith) return { state: "NotInEffect", message: `The newest copy is not encrypted. ${remedy}` };
  const newest = `The newest copy is encrypted with the key ${archive.encryptedWith}`;
  if (backupInBucket && backupInBucket.location !== archive.location)
    return {
      state: "Unknown",
      message: `${newest}, but the bucket has only other copies, which may not be encrypted.`,
    };
  const caveat = encryption.allowUnencrypted
    ? ` Copies without encryption are restored too, until you remove ${field}.allowUnencrypted.`
    : "";
  return { state: "On", message: `${newest}.${caveat}` };
}
