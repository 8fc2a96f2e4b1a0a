import { lookup } from "node:dns/promises";
import type { MemberAddress } from "../../engine/allowed-address-policy.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import type { MemberService } from "./arguments.ts";

/**
 * Resolves the current members through DNS. Pods that have no address yet are not included.
 * @param remedy what the error says if there is no member
 * @throws ArchiveRefusedError
 */
export async function resolveMembers({ name, port }: MemberService, remedy: string): Promise<MemberAddress[]> {
  try {
    const found = await lookup(name, { all: true });
    return found.map(({ address: host }) => ({ host, port }));
  } catch (error) {
    const observed = `no member found at the DNS name ${name}: ${error instanceof Error ? error.message : error}`;
    throw new ArchiveRefusedError("NoMembers", observed, remedy);
  }
}
