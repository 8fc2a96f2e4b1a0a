import { expect, test } from "vitest";
import { findOmissions, findWarnings, type SourceCopy } from "../../../../src/archive/migration/review-copy.ts";
import { naming } from "../../../naming.ts";

test("warns about changed maps, large snapshots, serialization settings and lite members", async () => {
  const copy = {
    maps: { size: async () => 2 },
    source: {
      version: "5.3.8",
      liteMembers: 1,
      config: "<byte-order>BIG_ENDIAN</byte-order><enable-compression>true</enable-compression>",
    },
    manifest: {
      jobs: [
        { id: "1", name: "small" },
        { id: "2", name: "totals" },
      ],
      maps: [
        { kind: "user", name: "prices", entries: 2 },
        { kind: "user", name: "orders", entries: 1 },
        { kind: "snapshot", name: "__jet.snapshot.1.0", bytes: 1_000 },
        { kind: "snapshot", name: "__jet.snapshot.2.1", bytes: 200_000 },
      ],
    },
  } as unknown as SourceCopy;
  expect(await findWarnings(copy)).toEqual(
    [/: orders$/, /: totals$/, /: enable-compression$/, /lite/, /CP data/].map((each) => naming(each)),
  );
});

const copyOf = (config: string) =>
  ({
    maps: { size: async () => 1 },
    source: { version: "5.7.0", liteMembers: 0, config },
    manifest: { jobs: [], maps: ["prices", "orders"].map((name) => ({ kind: "user", name, entries: 1 })) },
    jobs: [],
  }) as unknown as SourceCopy;

test("warns that a start and its clients write to the stores", async () => {
  const copy =
    copyOf(`<map name="prices"><map-store enabled="true"/></map><map name="orders"><map-store enabled="false"/></map>
    <queue name="mail"><queue-store enabled="true"/></queue>`);
  expect(await findWarnings(copy, ["pri*"])).toEqual([
    naming(/overwrites.*: prices$/),
    naming("test database: map/prices, queue/mail"),
  ]);
});

test.for([
  ["<time-to-live-seconds>60</time-to-live-seconds>", ["map/default"]],
  ['<eviction eviction-policy="LRU" size="5"/>', ["map/default"]],
  ['<indexes><index type="HASH"><attributes><attribute>a</attribute></attributes></index></indexes>', ["map/default"]],
  ['<time-to-live-seconds>0</time-to-live-seconds><eviction eviction-policy="NONE" size="0"/>', []],
] as const)("names a default with %s as %j, unless the spec has its own", async ([body, names]) => {
  const copy = copyOf(`<map name="default">${body}</map>`);
  expect((await findOmissions(copy, {})).map(({ name }) => name)).toEqual(names);
  expect(await findOmissions(copy, { map: ["default"] })).toEqual([]);
});
