import { expect, test } from "vitest";
import { formatAge, formatMillis, formatRate } from "../../../../../src/dashboard/browser/model/format.ts";

test.each([
  [undefined, "–"],
  [0, "0/s"],
  [0.44, "0.4/s"],
  [237.4, "237/s"],
  [4_021, "4.02k/s"],
  [999_999, "1M/s"],
])("a rate of %s is %s", (rate, text) => expect(formatRate(rate)).toBe(text));

test.each([
  [120, "120 ms"],
  [999.7, "1 s"],
  [1_540, "1.5 s"],
  [40_400, "40 s"],
  [720e3, "12 min"],
  [126e5, "3.5 h"],
  [3456e5, "4 d"],
])("%s ms are %s", (millis, text) => expect(formatMillis(millis)).toBe(text));

test.each([
  [-5_000, "0 s"],
  [59_999, "59 s"],
  [60_000, "1 min"],
  [9e7, "25 h"],
  [1e9, "11 d"],
])("an age of %s ms is %s", (millis, text) => expect(formatAge(millis)).toBe(text));
