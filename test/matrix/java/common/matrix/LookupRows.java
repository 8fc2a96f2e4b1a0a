package matrix;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.jet.Traversers;
import com.hazelcast.jet.pipeline.BatchStage;
import com.hazelcast.jet.pipeline.JoinClause;
import com.hazelcast.jet.pipeline.ServiceFactories;
import com.hazelcast.jet.pipeline.ServiceFactory;
import com.hazelcast.jet.pipeline.Sources;
import com.hazelcast.jet.pipeline.StreamStage;
import com.hazelcast.jet.pipeline.StreamStageWithKey;
import com.hazelcast.map.IMap;

import java.util.List;
import java.util.Map.Entry;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

import static com.hazelcast.jet.Util.entry;

/** The stages that enrich a stream from a table. Their input is spread over all members, including one that is leaving. */
final class LookupRows {

    static final String TABLE = "prices";
    static final long KEYS = 100;

    private LookupRows() {
    }

    static void fillTables(HazelcastInstance client) {
        for (long key = 0; key < KEYS; key++) {
            client.getMap(TABLE).set(key, price(key));
            client.getReplicatedMap(TABLE).put(key, price(key));
        }
    }

    static long price(long number) {
        return 7 * key(number) + 1;
    }

    /** These have a job of their own, because they alone depend on what the local member holds. */
    static List<Row> replicated() {
        return List.of(
                StreamRow.stage("GeneralStage.mapUsingReplicatedMap", "replicated", LookupRows::price,
                        in -> in.rebalance().mapUsingReplicatedMap(TABLE, LookupRows::key, LookupRows::found)),
                StreamRow.stage("ServiceFactories.replicatedMapService", "replicated", LookupRows::price,
                        in -> in.rebalance().mapUsingService(ServiceFactories.<Long, Long>replicatedMapService(TABLE), (map, n) -> found(n, map.get(key(n))))));
    }

    static List<Row> services() {
        ServiceFactory<?, IMap<Long, Long>> table = ServiceFactories.<Long, Long>iMapService(TABLE).toNonCooperative();
        return List.of(
                row("GeneralStage.mapUsingIMap", in -> in.rebalance().mapUsingIMap(TABLE, LookupRows::key, LookupRows::found)),
                row("GeneralStage.mapUsingService", in -> in.rebalance().mapUsingService(table, LookupRows::get)),
                row("GeneralStage.mapUsingServiceAsync", in -> in.rebalance().mapUsingServiceAsync(table, LookupRows::getAsync)),
                row("GeneralStage.mapUsingServiceAsyncBatched", in -> in.rebalance().mapUsingServiceAsyncBatched(table, 8, LookupRows::getAll)),
                row("GeneralStage.flatMapUsingService", in -> in.rebalance().flatMapUsingService(table, (map, n) -> Traversers.singleton(get(map, n)))),
                StreamRow.stage("GeneralStage.filterUsingService", "lookups", StreamRow.ONE,
                        in -> in.rebalance().filterUsingService(table, (map, n) -> map.containsKey(key(n)))),
                row("GeneralStageWithKey.mapUsingIMap", in -> keyed(in).mapUsingIMap(TABLE, LookupRows::found)),
                row("GeneralStageWithKey.mapUsingService", in -> keyed(in).mapUsingService(table, (map, key, n) -> get(map, n))),
                row("GeneralStageWithKey.mapUsingServiceAsync", in -> keyed(in).mapUsingServiceAsync(table, 4, false, (map, key, n) -> getAsync(map, n))),
                row("GeneralStageWithKey.mapUsingServiceAsyncBatched", in -> keyed(in).mapUsingServiceAsyncBatched(table, 8, (map, all) -> getAll(map, all))),
                row("GeneralStageWithKey.flatMapUsingService", in -> keyed(in).flatMapUsingService(table, (map, key, n) -> Traversers.singleton(get(map, n)))),
                StreamRow.stage("GeneralStageWithKey.filterUsingService", "lookups", StreamRow.ONE,
                        in -> keyed(in).filterUsingService(table, (map, key, n) -> map.containsKey(key))));
    }

    static List<Row> joins() {
        JoinClause<Long, Long, Entry<Long, Long>, Long> byKey = JoinClause.joinMapEntries(LookupRows::key);
        return List.of(
                row("GeneralStage.hashJoin", in -> in.rebalance().hashJoin(table(in), byKey, LookupRows::found)),
                row("GeneralStage.innerHashJoin", in -> in.rebalance().innerHashJoin(table(in), byKey, LookupRows::found)),
                row("GeneralStage.hashJoin2", in -> in.rebalance().hashJoin2(table(in), byKey, table(in), byKey, LookupRows::foundTwice)),
                row("GeneralStage.innerHashJoin2", in -> in.rebalance().innerHashJoin2(table(in), byKey, table(in), byKey, LookupRows::foundTwice)));
    }

    private static Row row(String name, Function<StreamStage<Long>, StreamStage<?>> stage) {
        return StreamRow.stage(name, "lookups", LookupRows::price, stage);
    }

    private static Long key(Long number) {
        return number % KEYS;
    }

    private static StreamStageWithKey<Long, Long> keyed(StreamStage<Long> numbers) {
        return numbers.groupingKey(LookupRows::key);
    }

    private static BatchStage<Entry<Long, Long>> table(StreamStage<Long> numbers) {
        return numbers.getPipeline().readFrom(Sources.<Long, Long>map(TABLE));
    }

    /** A miss becomes the wrong result -1 and not an exception, which would hide the job's other rows. */
    private static Entry<Long, Long> found(Long number, Long price) {
        return entry(number, price == null ? -1 : price);
    }

    private static Entry<Long, Long> foundTwice(Long number, Long one, Long other) {
        return found(number, one != null && one.equals(other) ? one : null);
    }

    private static Entry<Long, Long> get(IMap<Long, Long> table, Long number) {
        return found(number, table.get(key(number)));
    }

    private static CompletableFuture<Entry<Long, Long>> getAsync(IMap<Long, Long> table, Long number) {
        return table.getAsync(key(number)).toCompletableFuture().thenApply(price -> found(number, price));
    }

    private static CompletableFuture<List<Entry<Long, Long>>> getAll(IMap<Long, Long> table, List<Long> numbers) {
        return CompletableFuture.completedFuture(numbers.stream().map(number -> get(table, number)).collect(Collectors.toList()));
    }
}
