package matrix;

import com.hazelcast.cache.ICache;
import com.hazelcast.cardinality.CardinalityEstimator;
import com.hazelcast.collection.IList;
import com.hazelcast.collection.IQueue;
import com.hazelcast.collection.ISet;
import com.hazelcast.console.Echo;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.IExecutorService;
import com.hazelcast.crdt.pncounter.PNCounter;
import com.hazelcast.durableexecutor.DurableExecutorService;
import com.hazelcast.flakeidgen.FlakeIdGenerator;
import com.hazelcast.map.IMap;
import com.hazelcast.multimap.MultiMap;
import com.hazelcast.replicatedmap.ReplicatedMap;
import com.hazelcast.ringbuffer.OverflowPolicy;
import com.hazelcast.ringbuffer.Ringbuffer;
import com.hazelcast.scheduledexecutor.IScheduledExecutorService;
import com.hazelcast.topic.ITopic;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** The structures of {@code HazelcastInstance}. The cluster's configuration gives each one the format in its name. */
final class DataRows {

    private static final String GET = "HazelcastInstance.get";

    private DataRows() {
    }

    static List<Row> all() {
        List<Row> rows = new ArrayList<>();
        rows.addAll(withFormat(":BINARY"));
        rows.addAll(withFormat(":OBJECT"));
        rows.addAll(collections());
        rows.addAll(List.of(multiMap("/BINARY"), multiMap("/OBJECT")));
        rows.addAll(countersAndTopics());
        rows.addAll(executors());
        return rows;
    }

    private static List<Row> withFormat(String format) {
        return List.of(
                new DataRow<ReplicatedMap<Integer, String>>(GET + "ReplicatedMap" + format, "replicated map", HazelcastInstance::getReplicatedMap)
                        .add((map, items) -> items.entries().forEach(map::put))
                        .holds((map, items) -> items.entries().entrySet().stream().allMatch(e -> e.getValue().equals(map.get(e.getKey()))))
                        .size(ReplicatedMap::size).growing(),
                new DataRow<IMap<Integer, String>>(GET + "Map" + format, "map", HazelcastInstance::getMap)
                        .add((map, items) -> map.putAll(items.entries()))
                        .holds((map, items) -> items.entries().equals(map.getAll(items.entries().keySet())))
                        .size(IMap::size).growing(),
                new DataRow<ICache<Integer, String>>(GET + "CacheManager" + format, "cache", (client, name) -> client.getCacheManager().getCache(name))
                        .add((cache, items) -> cache.putAll(items.entries()))
                        .holds((cache, items) -> items.entries().equals(cache.getAll(items.entries().keySet())))
                        .size(ICache::size).growing(),
                new DataRow<Ringbuffer<String>>(GET + "Ringbuffer" + format, "ringbuffer", HazelcastInstance::getRingbuffer)
                        .add((ring, items) -> ring.addAllAsync(items.values(), OverflowPolicy.FAIL).toCompletableFuture().get())
                        .holds((ring, items) -> items.values().equals(Ringbuffers.read(ring, items.from, items.to)))
                        .size(Ringbuffer::size).growing());
    }

    private static List<Row> collections() {
        return List.of(
                new DataRow<IQueue<String>>(GET + "Queue", "queue", HazelcastInstance::getQueue)
                        .add((queue, items) -> queue.addAll(items.values()))
                        .holds(DataRows::rotate)
                        .size(IQueue::size).growing(),
                new DataRow<IList<String>>(GET + "List", "list", HazelcastInstance::getList)
                        .add((list, items) -> list.addAll(items.values()))
                        .holds((list, items) -> items.values().equals(new ArrayList<>(list.subList(items.from, items.to))))
                        .size(IList::size).growing(),
                new DataRow<ISet<String>>(GET + "Set", "set", HazelcastInstance::getSet)
                        .add((set, items) -> set.addAll(items.values()))
                        .holds((set, items) -> set.containsAll(items.values()))
                        .size(ISet::size).growing(),
                new DataRow<Ringbuffer<Object>>(GET + "ReliableTopic", "ringbuffer", Ringbuffers::ofTopic)
                        .add((ring, items) -> items.values().forEach(Main.client().getReliableTopic("getReliableTopic")::publish))
                        .holds((ring, items) -> items.values().equals(Ringbuffers.read(ring, items.from, items.to)))
                        .size(Ringbuffer::size).growing());
    }

    /** A queue can be read in parts only by taking them. After all batches, it is in its original order again. */
    private static boolean rotate(IQueue<String> queue, Items items) {
        List<String> taken = new ArrayList<>();
        queue.drainTo(taken, items.count());
        queue.addAll(taken);
        return taken.equals(items.values());
    }

    private static Row multiMap(String variant) {
        return new DataRow<MultiMap<Integer, String>>(GET + "MultiMap" + variant, "multimap", HazelcastInstance::getMultiMap)
                .add((map, items) -> items.entries().forEach((number, value) -> map.put(number / 2, value)))
                .holds((map, items) -> items.entries().entrySet().stream().allMatch(e -> map.containsEntry(e.getKey() / 2, e.getValue())))
                .size(MultiMap::size).growing();
    }

    private static List<Row> countersAndTopics() {
        return List.of(
                new DataRow<PNCounter>(GET + "PNCounter", "PN counter", HazelcastInstance::getPNCounter)
                        .add((counter, items) -> counter.addAndGet(items.count()))
                        .size(PNCounter::get),
                // The estimate is exact for so few items.
                new DataRow<CardinalityEstimator>(GET + "CardinalityEstimator", "cardinality estimator", HazelcastInstance::getCardinalityEstimator)
                        .add((estimator, items) -> items.values().forEach(estimator::add))
                        .size(CardinalityEstimator::estimate),
                new DataRow<FlakeIdGenerator>(GET + "FlakeIdGenerator", "ID generator", HazelcastInstance::getFlakeIdGenerator)
                        .holds((generator, items) -> Main.client().getSet("generated-ids").add(generator.newId())),
                new DataRow<ITopic<String>>(GET + "Topic", "topic", HazelcastInstance::getTopic).holds(DataRows::delivers));
    }

    private static boolean delivers(ITopic<String> topic, Items items) throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        UUID listener = topic.addMessageListener(message -> received.add(message.getMessageObject()));
        items.values().forEach(topic::publish);
        boolean delivered = Wait.until(30, () -> received.equals(items.values()));
        topic.removeMessageListener(listener);
        return delivered;
    }

    private static List<Row> executors() {
        return List.of(
                new DataRow<IExecutorService>(GET + "ExecutorService", "executor", HazelcastInstance::getExecutorService)
                        .holds((executor, items) -> executor.submit(new Echo("hello")).get().endsWith("hello")),
                new DataRow<DurableExecutorService>(GET + "DurableExecutorService", "durable executor", HazelcastInstance::getDurableExecutorService)
                        .add((executor, items) -> executor.submit(new OnMembers.Heartbeat()))
                        .holds((executor, items) -> {
                            IMap<String, Boolean> heartbeats = Main.client().getMap(OnMembers.Heartbeat.MAP);
                            heartbeats.clear();
                            return Wait.until(10, () -> !heartbeats.isEmpty());
                        }),
                new DataRow<IScheduledExecutorService>(GET + "ScheduledExecutorService", "scheduled executor", HazelcastInstance::getScheduledExecutorService)
                        .add((executor, items) -> items.values().forEach(value -> executor.schedule(new Echo(value), 1, TimeUnit.DAYS)))
                        .size(executor -> executor.getAllScheduledFutures().values().stream().mapToInt(List::size).sum()));
    }
}
