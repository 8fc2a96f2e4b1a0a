/** Certificates from openssl, and the directories from which members and clients read them. */

import { createPrivateKey, randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../cluster/run.ts";

export const tlsJarPath = join(import.meta.dirname, "../../../src/jars/tls.jar");
export const memberUri = "jet://shop/orders/member";
export const clientUri = (name: string) => `jet://shop/orders/client/${name}`;

/** In PEM, under the names of Node's TLS options. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

export interface MemberSettings {
  readonly authorities: readonly KeyPair[];
  readonly mode: "Accept" | "Prefer" | "Require";
  readonly plainClients: boolean;
  /** The names for `clientUri`. */
  readonly clients: readonly string[];
  readonly gate?: string;
  readonly gated?: string;
}

const ecKey = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"];

export const createAuthority = () => createPair([...ecKey, "-subj", "/CN=authority"]);

export function issue(authority: KeyPair, uri: string, days = 2): Promise<KeyPair> {
  return createPair([...ecKey, "-subj", "/CN=leaf", ...leafOptions(uri, days)], authority);
}

/** Issues as cert-manager does by default: an RSA key in PKCS#1, an empty subject, and a chain without its root. */
export async function createCompanyIssuer() {
  const rsaKey = ["-newkey", "rsa:2048"];
  const root = await createPair([...ecKey, "-subj", "/CN=company"]);
  const intermediate = await createPair([...rsaKey, "-subj", "/CN=team"], root);
  return {
    root,
    async issue(uri: string, days = 2): Promise<KeyPair> {
      const usage = ["-addext", "keyUsage=critical,digitalSignature,keyEncipherment"];
      const { cert, key } = await createPair(
        [...rsaKey, "-subj", "/", ...usage, ...leafOptions(uri, days)],
        intermediate,
      );
      return {
        cert: cert + intermediate.cert,
        key: String(createPrivateKey(key).export({ type: "pkcs1", format: "pem" })),
      };
    },
  };
}

function leafOptions(uri: string, days: number): string[] {
  const [, , namespace, name, role] = uri.split("/");
  const extensions = [
    "basicConstraints=CA:FALSE",
    `subjectAltName=critical,URI:${uri}${role === "member" ? `,DNS:${name}.${namespace}.svc` : ""}`,
    `extendedKeyUsage=clientAuth${role === "member" ? ",serverAuth" : ""}`,
  ];
  return ["-days", String(days), ...extensions.flatMap((each) => ["-addext", each])];
}

async function createPair(options: readonly string[], issuer?: KeyPair): Promise<KeyPair> {
  using directory = new TlsDirectory();
  directory.write(issuer ? { "ca.crt": issuer.cert, "ca.key": issuer.key } : {});
  const signing = issuer ? ["-CA", "ca.crt", "-CAkey", "ca.key"] : [];
  const output = ["-noenc", "-keyout", "key", "-out", "cert"];
  await run(["openssl", "req", "-x509", ...output, ...signing, ...options], { cwd: directory.path });
  const read = (name: string) => readFileSync(join(directory.path, name), "utf8");
  return { cert: read("cert"), key: read("key") };
}

/** Replaces all of its files at once, as the kubelet does in a volume. */
export class TlsDirectory implements Disposable {
  readonly #root = mkdtempSync(join(tmpdir(), "jet-tls-"));
  readonly path = join(this.#root, "current");
  #files: Record<string, string> = {};
  #generation = 0;

  write(changed: Record<string, string>): this {
    this.#files = { ...this.#files, ...changed };
    const version = join(this.#root, randomBytes(8).toString("hex"));
    mkdirSync(version);
    for (const [name, content] of Object.entries(this.#files)) writeFileSync(join(version, name), content);
    symlinkSync(version, `${version}.link`);
    renameSync(`${version}.link`, this.path);
    return this;
  }

  writePair({ cert, key }: KeyPair): this {
    return this.write({ "tls.crt": cert, "tls.key": key });
  }

  writeAuthorities(authorities: readonly KeyPair[]): this {
    return this.write(caFile(authorities));
  }

  /** Returns the new generation. */
  writeSettings({ authorities, clients, ...others }: MemberSettings): number {
    const generation = ++this.#generation;
    const properties = { generation, ...others, member: memberUri, clients: clients.map(clientUri).join(" ") };
    const lines = Object.entries(properties).map((entry) => `${entry.join("=")}\n`);
    this.write({ ...caFile(authorities), "tls.properties": lines.join("") });
    return generation;
  }

  /** The JVM option of a member. It must follow that of the main agent. */
  get agentOption(): string {
    return `-javaagent:${tlsJarPath}=${this.path}`;
  }

  [Symbol.dispose](): void {
    rmSync(this.#root, { recursive: true, force: true });
  }
}

const caFile = (authorities: readonly KeyPair[]) => ({ "ca.crt": authorities.map(({ cert }) => cert).join("") });
