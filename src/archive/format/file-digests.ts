import { type CipherGCM, createCipheriv, createHash, type Hash, randomBytes } from "node:crypto";

/** Computes the digest of one file incrementally, starting at its first byte. */
export interface FileDigest {
  /** Whether this process has already written or read the file. If so, the bytes are compared with the earlier ones. */
  readonly isKnown: boolean;
  update(bytes: Buffer): void;
  /** Returns the SHA-256 of all bytes in hexadecimal, or undefined if a known file has changed. */
  end(): string | undefined;
}

/** The digest of a file that this process has not seen before. */
export interface NewFileDigest extends FileDigest {
  end(): string;
}

/** The data that a later reader in this process needs to check that a file is unchanged. */
export interface KnownFile {
  readonly digest: string;
  readonly key: Uint8Array;
  readonly mac: Uint8Array;
}

/**
 * Computes the SHA-256 of each file only once, when it is written or first read. Later reads in the same process are
 * compared by a message authentication code, which takes less than a tenth of the time (docs/design/archives.md#format). The key
 * is new for each file and never leaves the process, so a file that was replaced on the volume cannot match.
 */
export class FileDigests {
  readonly #known = new Map<string, KnownFile>();

  /** Registers a file that another thread has written or read. */
  add(path: string, file: KnownFile): void {
    this.#known.set(path, file);
  }

  get all(): ReadonlyMap<string, KnownFile> {
    return this.#known;
  }

  find(path: string): KnownFile | undefined {
    return this.#known.get(path);
  }

  /** @param path the path under which the file will later be read */
  forWrite(path: string): NewFileDigest {
    return new FirstDigest((file) => this.add(path, file));
  }

  forRead(path: string): FileDigest {
    const known = this.#known.get(path);
    return known ? new RepeatedDigest(known) : this.forWrite(path);
  }
}

class FirstDigest implements NewFileDigest {
  readonly isKnown = false;
  readonly #hash: Hash = createHash("sha256");
  readonly #key = randomBytes(32);
  readonly #code = createGmac(this.#key);
  readonly #onEnd: (file: KnownFile) => void;

  constructor(onEnd: (file: KnownFile) => void) {
    this.#onEnd = onEnd;
  }

  update(bytes: Buffer): void {
    this.#hash.update(bytes);
    this.#code.setAAD(bytes);
  }

  end(): string {
    const digest = this.#hash.digest("hex");
    this.#onEnd({ digest, key: this.#key, mac: finishGmac(this.#code) });
    return digest;
  }
}

class RepeatedDigest implements FileDigest {
  readonly isKnown = true;
  readonly #known: KnownFile;
  readonly #code: CipherGCM;

  constructor(known: KnownFile) {
    this.#known = known;
    this.#code = createGmac(known.key);
  }

  update(bytes: Buffer): void {
    this.#code.setAAD(bytes);
  }

  end(): string | undefined {
    return finishGmac(this.#code).equals(this.#known.mac) ? this.#known.digest : undefined;
  }
}

/**
 * Creates a GMAC, which is GCM without any plaintext. Each key authenticates the bytes of only one file, so a constant
 * nonce is sufficient.
 */
function createGmac(key: Uint8Array): CipherGCM {
  return createCipheriv("aes-256-gcm", key, Buffer.alloc(12));
}

function finishGmac(code: CipherGCM): Buffer {
  code.final();
  return code.getAuthTag();
}
