package matrix;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.map.IMap;
import com.hazelcast.sql.SqlResult;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.stream.Stream;

/** The rows that Jet 4.5 does not have. */
final class PlatformRows {

    private PlatformRows() {
    }

    static List<Row> all() {
        return Stream.concat(features().stream(), OwnClassRows.all().stream()).toList();
    }

    private static List<Row> features() {
        return List.of(
                StreamRow.mapSink("Sinks.mapBuilder",
                        name -> Sinks.<Entry<Long, Long>, Long, Long>mapBuilder(name).toKeyFn(Entry::getKey).toValueFn(Entry::getValue).build()),
                StreamRow.mapSink("Sinks.mapEntryProcessorBuilder", name -> Sinks.<Entry<Long, Long>, Long, Long, Void>mapEntryProcessorBuilder(name)
                        .toKeyFn(Entry::getKey).toEntryProcessorFn(item -> new OnMembers.SetToOne()).build()),
                new SqlJob.Query("SqlConnector.IMap", "sql-join",
                        "SELECT v, p.this FROM (SELECT v, v % 100 AS k FROM TABLE(generate_stream(2))) JOIN prices p ON p.__key = k", LookupRows::price),
                new SqlJob.Query("SqlConnector.Stream", "sql-window",
                        "SELECT window_start, CAST(SUM(v) AS BIGINT) FROM TABLE(TUMBLE((SELECT * FROM TABLE(IMPOSE_ORDER("
                                + "(SELECT v FROM TABLE(generate_stream(2))), DESCRIPTOR(v), 0))), DESCRIPTOR(v), 4)) GROUP BY window_start",
                        start -> 4 * start + 6),
                view("HazelcastInstance.getSql", "SELECT __key, this FROM getSql WHERE this > ''"),
                view("SqlConnector.Series", "SELECT v, s.this FROM TABLE(generate_series(0, 199)) JOIN Series s ON s.__key = v"));
    }

    /** A map that is read through a mapping, an index and a view. */
    private static Row view(String name, String select) {
        return new DataRow<IMap<Integer, String>>(name, "SQL catalog", HazelcastInstance::getMap)
                .add((map, items) -> {
                    map.putAll(items.entries());
                    SqlJob.createMapping(map.getName(), "int", "varchar");
                    SqlJob.execute("CREATE INDEX IF NOT EXISTS by_value ON " + map.getName() + " (this) TYPE SORTED");
                    SqlJob.execute("CREATE OR REPLACE VIEW " + map.getName() + "_view AS " + select);
                })
                .holds((map, items) -> {
                    Map<Integer, String> found = new HashMap<>();
                    try (SqlResult result = Main.client().getSql().execute("SELECT * FROM " + map.getName() + "_view")) {
                        result.forEach(row -> found.put(row.getObject(0), row.getObject(1)));
                    }
                    return found.equals(items.entries());
                });
    }
}
