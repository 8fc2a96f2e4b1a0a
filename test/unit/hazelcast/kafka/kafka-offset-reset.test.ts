import { expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { mappingsThatSkipRecords } from "../../../../src/hazelcast/kafka/kafka-offset-reset.ts";
import { codeBlocks, exampleManifests, read, userPages } from "../../docs/pages.ts";

const statement = "SINK INTO hazelcast.public.results SELECT 'unused', amount FROM sales";
const [earliest, latest] = ["earliest", "latest"].map((value) => `OPTIONS ('auto.offset.reset' = '${value}')`);
const find = (definitions: readonly string[], sql = statement) =>
  mappingsThatSkipRecords(
    sql,
    definitions.map((text) => `CREATE OR REPLACE ${text}`),
  );

test.each([
  ["MAPPING sales (type VARCHAR) TYPE Kafka"],
  [`MAPPING sales TYPE Kafka ${latest}`],
  ['external mapping public."sales" external name topic connector type "kafka"'],
  [`MAPPING sales TYPE Kafka -- ${earliest}`],
  [`MAPPING sales TYPE /* ${earliest} */ Kafka`],
  ["DATA CONNECTION broker TYPE Kafka", "MAPPING sales DATA CONNECTION broker"],
  [`DATA CONNECTION broker TYPE Kafka ${earliest}`, `MAPPING sales DATA CONNECTION broker ${latest}`],
])("finds %s", (...definitions) => {
  expect(find(definitions)).toEqual(["sales"]);
});

test.each([
  [`MAPPING sales TYPE Kafka ${earliest}`],
  ["MAPPING sales TYPE Kafka OPTIONS ('url' = 'a://it''s', 'auto.offset.reset' = 'earliest')"],
  ["MAPPING sales TYPE IMap OPTIONS ('note' = 'TYPE Kafka')"],
  ["MAPPING results TYPE Kafka"],
  ["MAPPING unused TYPE Kafka"],
  ["MAPPING sales TYPE Kafka", `MAPPING sales TYPE Kafka ${earliest}`],
  [`DATA CONNECTION broker TYPE Kafka ${earliest}`, "MAPPING sales DATA CONNECTION broker"],
  ["MAPPING sales DATA CONNECTION elsewhere"],
  ["MAPPING", "'", "/*"],
])("ignores %s", (...definitions) => {
  expect(find(definitions)).toEqual([]);
});

test("follows views, even in a cycle", () => {
  const views = ["VIEW a AS SELECT * FROM b", 'VIEW b AS SELECT * FROM a, "my ""sales"""'];
  expect(find(['MAPPING "my ""sales""" TYPE Kafka', ...views], "SINK INTO c SELECT * FROM a")).toEqual(['my "sales"']);
});

test("finds nothing in the manual and the examples", () => {
  const blocks = userPages.flatMap(codeBlocks).filter(({ language }) => language === "yaml");
  const programs = [...blocks.map(({ code }) => code), ...exampleManifests().map(read)]
    .flatMap((yaml) => parseAllDocuments(yaml))
    .flatMap((document) => document.toJS()?.spec?.sql ?? []);
  expect(JSON.stringify(programs)).toContain("TYPE Kafka");
  expect(programs.flatMap((sql) => mappingsThatSkipRecords(sql.statement, sql.mappings ?? []))).toEqual([]);
});
