package matrix;

import com.hazelcast.map.IMap;

import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/** A streaming SQL job. The engine's generator saves no position, so the job passes if it continues to write exact results. */
final class SqlJob extends MatrixJob<SqlJob.Query> {

    SqlJob(String name, List<Row> rows) {
        super(name, rows, Query.class);
    }

    static void execute(String statement) {
        Main.client().getSql().execute(statement).close();
    }

    static void createMapping(String map, String keyFormat, String valueFormat) {
        execute(String.format("CREATE OR REPLACE MAPPING \"%s\" TYPE IMap OPTIONS ('keyFormat'='%s', 'valueFormat'='%s')", map, keyFormat, valueFormat));
    }

    @Override
    void prepare() {
        createMapping(name, "bigint", "bigint");
        createMapping(LookupRows.TABLE, "bigint", "bigint");
    }

    @Override
    void submit(String jar, String snapshot) {
        execute(String.format("CREATE JOB \"%s\" AS SINK INTO \"%1$s\" %s", name, rows.get(0).select));
    }

    @Override
    Map<Row, Finding> check(String passage) throws Exception {
        Query query = rows.get(0);
        IMap<Long, Long> results = Main.client().getMap(name);
        Finding earlier = compare(query, results);
        results.clear();
        await("new results", () -> results.size() >= 2);
        return Map.of(query, earlier == Finding.EXACT ? compare(query, results) : earlier);
    }

    private static Finding compare(Query query, IMap<Long, Long> results) {
        return results.entrySet().stream()
                .filter(result -> result.getValue() != query.expected.applyAsLong(result.getKey()))
                .map(result -> Finding.wrong("the result of " + result.getKey() + " is " + result.getValue()))
                .findAny().orElse(Finding.EXACT);
    }

    static final class Query extends Row {

        final String select;
        final LongUnaryOperator expected;

        Query(String name, String job, String select, LongUnaryOperator expected) {
            super(name, job);
            this.select = select;
            this.expected = expected;
        }
    }
}
