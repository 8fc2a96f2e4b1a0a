import { expect, test } from "vitest";
import { hasUnconvertibleDate, withPlatformDates } from "../../../../src/engine/maps/convert-4x-dates-to-5x.ts";

/** The bytes in this file were produced by the serialization services of 4.5.4 and 5.7.0. */
const java = (content: string) =>
  `ffffff9caced00057372000d6a6176612e74696d652e536572955d84ba1b2248b20c0000787077${content}78`;
const duration = java("0d01000000000000000300000000");
const date = { of4: java("0703000007e40c1f"), of5: "ffffffcd000007e40c1f" };
const time = { of4: java("0804173b3a00000007"), of5: "ffffffcc173b3a00000007" };
const list = "ffffffe300000004fffffff50000000161";

test.each([
  ["2020-12-31", date.of4, date.of5],
  ["-0044-03-15", java("0703ffffffd4030f"), "ffffffcdffffffd4030f"],
  ["00:00", java("0204ff"), "ffffffcc00000000000000"],
  ["01:02", java("030401fd"), "ffffffcc01020000000000"],
  ["00:00:03", java("04040000fc"), "ffffffcc00000300000000"],
  ["23:59:58.000000007", time.of4, time.of5],
  ["2020-12-31T05:00", java("0805000007e40c1ffa"), "ffffffcb000007e40c1f05000000000000"],
  ["with −03:30", java("0f0a000007e40c1f173b3a00000007f2"), "ffffffca000007e40c1f173b3a00000007ffffcec8"],
  ["with +01:00:01", java("130a000007e40c1f173b3a000000077f00000e11"), "ffffffca000007e40c1f173b3a0000000700000e11"],
  ["a duration, as Java writes it in both", duration, duration],
  [
    "a list of a text, a date, a duration and a time",
    `${list}${date.of4}${duration}${time.of4}`,
    `${list}${date.of5}${duration}${time.of5}`,
  ],
  ["a pair", `fffffeca${date.of4}fffffff80000000000000007`, `fffffeca${date.of5}fffffff80000000000000007`],
  ["bytes that look like one", `fffffff400000040${date.of4}`, `fffffff400000040${date.of4}`],
])("converts a 4.x key to its 5.x encoding: %s", (_, of4, of5) => {
  expect(withPlatformDates(Buffer.from(`00000000${of4}`, "hex")).toString("hex")).toBe(`00000000${of5}`);
});

const gzipped = (rest: string) =>
  `ffffff9c1f8b08000000000000ff5bf39681b5b88881372bb12c51af243337552f38b5686a6ccb2e69258f4d3c0c0c1505e5${rest}`;
const compressed = {
  date: gzipped("eccc0c0cec4f78e42b00293ffc372c000000"),
  time: gzipped("cc2c8c7f2b00042466c228000000"),
  duration: gzipped("bc8c0c10c00c222a004c44b58a32000000"),
};

test.each([
  ["a date", compressed.date, true],
  ["a list of a duration and a time", `ffffffe300000002${compressed.duration}${compressed.time}`, true],
  ["a date in a user's class", `00000007${compressed.date}`, true],
  ["a duration, which 5.x writes in the same way", compressed.duration, false],
  ["bytes that look like a date", `fffffff400000044${compressed.date}`, false],
  ["a damaged stream", gzipped("ffffffffffffffff"), false],
])("finds the dates that lookups will miss in a compressed key: %s", (_, key, expected) => {
  expect(hasUnconvertibleDate(Buffer.from(`00000000${key}`, "hex"))).toBe(expected);
});
