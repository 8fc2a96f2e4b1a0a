/** Encrypts the blocks of map files and the content of manifests. See docs/design/archives.md#encryption. */

import { createCipheriv, createDecipheriv } from "node:crypto";

export const keyBytes = 32;
const tagBytes = 16;

export interface CipherContext {
  /** It must belong to one file or one manifest, so that no position occurs twice with it. */
  readonly key: Buffer;
  /** The number of the message, which is the initialization vector. A message cannot be read at another position. */
  readonly position: number;
  /** Readable data that must not change either. */
  readonly associated: Buffer;
}

/** Encrypts with AES-256-GCM. The two parts belong together, and are separate only to spare a copy. */
export function encrypt(plain: Buffer, { key, position, associated }: CipherContext): [Buffer, Buffer] {
  const cipher = createCipheriv("aes-256-gcm", key, initializationVector(position)).setAAD(associated);
  const encrypted = cipher.update(plain);
  cipher.final();
  return [encrypted, cipher.getAuthTag()];
}

/** @returns undefined unless `encrypt` has returned exactly these bytes in the same context */
export function decrypt(stored: Buffer, { key, position, associated }: CipherContext): Buffer | undefined {
  if (stored.length < tagBytes) return undefined;
  const decipher = createDecipheriv("aes-256-gcm", key, initializationVector(position), { authTagLength: tagBytes });
  decipher.setAAD(associated).setAuthTag(stored.subarray(-tagBytes));
  const plain = decipher.update(stored.subarray(0, -tagBytes));
  try {
    decipher.final();
    return plain;
  } catch {
    return undefined;
  }
}

function initializationVector(position: number): Buffer {
  const bytes = Buffer.alloc(12);
  bytes.writeBigUInt64LE(BigInt(position));
  return bytes;
}
