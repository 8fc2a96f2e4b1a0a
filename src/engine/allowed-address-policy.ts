import { BlockList, isIP, SocketAddress } from "node:net";

export interface MemberAddress {
  /** An IP address. Host names are never resolved. */
  readonly host: string;
  readonly port: number;
}

/** Decides which addresses the operator may connect to. */
export interface AddressPolicy {
  /** Returns the reason why the address is not allowed, or undefined if it is allowed. */
  refusal(address: MemberAddress): string | undefined;
}

/**
 * Pod addresses come from the API server, where any client that may write pod status could set them to anything. This
 * policy therefore allows only plain IP addresses, and none that refers to the local machine, the local link or a cloud
 * metadata service.
 */
export function podAddressPolicy(): AddressPolicy {
  return createPolicy([loopback, ...specialRanges]);
}

/** Like `podAddressPolicy`, but also allows loopback addresses. For tests and development. */
export function podOrLoopbackAddresses(): AddressPolicy {
  return createPolicy(specialRanges);
}

interface BlockedRange {
  readonly name: string;
  readonly ranges: readonly (readonly [address: string, prefix: number, family: "ipv4" | "ipv6"])[];
}

const loopback: BlockedRange = {
  name: "a loopback address",
  ranges: [
    ["127.0.0.0", 8, "ipv4"],
    ["::1", 128, "ipv6"],
  ],
};

const specialRanges: readonly BlockedRange[] = [
  {
    name: "an unspecified address",
    ranges: [
      ["0.0.0.0", 8, "ipv4"],
      ["::", 128, "ipv6"],
    ],
  },
  {
    name: "a link-local address",
    ranges: [
      ["169.254.0.0", 16, "ipv4"],
      ["fe80::", 10, "ipv6"],
    ],
  },
  {
    name: "a metadata service",
    ranges: [
      ["100.100.100.200", 32, "ipv4"],
      ["168.63.129.16", 32, "ipv4"],
      ["192.0.0.192", 32, "ipv4"],
      ["fd00:ec2::254", 128, "ipv6"],
    ],
  },
  {
    name: "a multicast or broadcast address",
    ranges: [
      // 240.0.0.0/4 lies between these two and is allowed, because some clouds assign it to pods.
      ["224.0.0.0", 4, "ipv4"],
      ["255.255.255.255", 32, "ipv4"],
      ["ff00::", 8, "ipv6"],
    ],
  },
  // An IPv4 address written as IPv6 would bypass the rules above. Pods never have such an address.
  {
    name: "an IPv4 address written as IPv6",
    ranges: [
      ["::ffff:0:0", 96, "ipv6"],
      ["64:ff9b::", 96, "ipv6"],
    ],
  },
];

function createPolicy(blocked: readonly BlockedRange[]): AddressPolicy {
  // Use separate lists for each family. A combined list would match every IPv4 address against the rules for IPv4
  // written as IPv6.
  const blockListsFor = (family: "ipv4" | "ipv6") =>
    blocked.map(({ name, ranges }) => ({ name, list: toBlockList(ranges, family) }));
  const lists = { ipv4: blockListsFor("ipv4"), ipv6: blockListsFor("ipv6") };
  return {
    refusal({ host, port }) {
      const version = isIP(host);
      if (version === 0 || host.includes("%")) return "the host is not a plain IP address";
      if (!Number.isInteger(port) || port < 1 || port > 65_535) return `port ${port} is not between 1 and 65535`;
      const family = version === 4 ? "ipv4" : "ipv6";
      const address = new SocketAddress({ address: host, family });
      return lists[family].find(({ list }) => list.check(address))?.name;
    },
  };
}

function toBlockList(ranges: BlockedRange["ranges"], family: "ipv4" | "ipv6"): BlockList {
  const list = new BlockList();
  for (const [address, prefix, of] of ranges) if (of === family) list.addSubnet(address, prefix, of);
  return list;
}
