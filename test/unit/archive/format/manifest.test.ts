import { describe, expect, test } from "vitest";
import { ArchiveError, UnknownFormatError } from "../../../../src/archive/format/errors.ts";
import { decodeManifest, encodeManifest, manifestDigest } from "../../../../src/archive/format/manifest.ts";
import { sampleManifest } from "./manifest-fixture.ts";

const file = "volume/generation-1/manifest.json";

describe("a manifest", () => {
  test("survives a round trip and is human-readable", () => {
    const text = encodeManifest(sampleManifest());
    expect(decodeManifest(file, text)).toEqual(sampleManifest());
    expect(text).toContain('\n    "version": "5.7.0",\n');
    expect(manifestDigest(text)).toMatch(/^[0-9a-f]{64}$/);
  });

  test("is rejected with its path when any byte is changed", () => {
    const good = Buffer.from(encodeManifest(sampleManifest()));
    for (let at = 0; at < good.length; at++) {
      for (const mask of [0x01, 0x10, 0x20]) {
        const bad = Buffer.from(good);
        bad[at] = (bad[at] ?? 0) ^ mask;
        expect(() => decodeManifest(file, bad.toString()), `byte ${at} with ${mask}`).toThrow(ArchiveError);
        expect(() => decodeManifest(file, bad.toString())).toThrow(file);
      }
    }
  });

  test("is rejected when it is truncated at any length", () => {
    const text = encodeManifest(sampleManifest());
    for (let length = 0; length < text.length; length++) {
      expect(() => decodeManifest(file, text.slice(0, length)), `cut to ${length}`).toThrow(ArchiveError);
    }
  });

  test("in a newer format is rejected by its version number, regardless of its content", () => {
    const decode = () => decodeManifest(file, '{"formatVersion": 7, "somethingNew": []}');
    expect(decode).toThrow(UnknownFormatError);
    expect(decode).toThrow(expect.objectContaining({ file, version: 7 }));
  });

  test.each(["../manifest.json", "/etc/passwd", "a/b", ".", ""])(
    "cannot refer to a file outside its directory: %j",
    (path) => {
      const digest = "0".repeat(64);
      const counts = { entries: 0, bytes: 0 };
      const files = [{ path, ...counts, storedBytes: 0, digest }];
      expect(() => encodeManifest(sampleManifest({ maps: [{ name: "m", kind: "user", ...counts, files }] }))).toThrow(
        "path",
      );
    },
  );
});
