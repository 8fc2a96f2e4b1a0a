import { type Frame, flag, headerBytes, writeFrame } from "../../../../src/engine/protocol/frames.ts";

/** Encodes frames into one buffer, and sets the flag `last` on the final frame. */
export function encodeFrames(frames: readonly Frame[], last: number = flag.final): Buffer {
  const bytes = Buffer.allocUnsafe(frames.reduce((sum, { content }) => sum + headerBytes + content.length, 0));
  let at = 0;
  for (const [index, { flags, content }] of frames.entries()) {
    at = writeFrame(bytes, at, index === frames.length - 1 ? flags | last : flags, content);
  }
  return bytes;
}
