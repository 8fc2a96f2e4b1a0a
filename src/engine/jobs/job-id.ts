/** A job ID in the engine's format: `0a1b-2c3d-4e5f-0001`. */
export type JobId = string;

export function formatJobId(id: bigint): JobId {
  const hex = BigInt.asUintN(64, id).toString(16).padStart(16, "0");
  return hex.replace(/(.{4})(?=.)/g, "$1-");
}

/** @throws RangeError if the ID is not in the engine's format */
export function parseJobId(id: JobId): bigint {
  if (!/^[0-9a-f]{4}(-[0-9a-f]{4}){3}$/.test(id)) {
    throw new RangeError(`job id "${id}": must be four groups of four hexadecimal digits`);
  }
  return BigInt.asIntN(64, BigInt(`0x${id.replaceAll("-", "")}`));
}
