package matrix;

import com.hazelcast.jet.pipeline.SinkBuilder;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.Sources;

import java.util.ArrayList;
import java.util.List;
import java.util.Map.Entry;

import static com.hazelcast.jet.Util.entry;
import static com.hazelcast.jet.pipeline.JournalInitialPosition.START_FROM_OLDEST;
import static matrix.StreamRow.mapSink;
import static matrix.StreamRow.sink;

/** The sinks and streaming sources that every engine version has. */
final class ConnectorRows {

    private ConnectorRows() {
    }

    static List<Row> all() {
        return List.of(
                mapSink("Sinks.map", name -> Sinks.<Long, Long>map(name)),
                mapSink("Sinks.mapWithMerging", name -> Sinks.<Long, Long>mapWithMerging(name, new OnMembers.KeepLarger())),
                mapSink("Sinks.mapWithUpdating", name -> Sinks.<Long, Long, Entry<Long, Long>>mapWithUpdating(name, new OnMembers.UpdateToOne())),
                mapSink("Sinks.mapWithEntryProcessor",
                        name -> Sinks.<Entry<Long, Long>, Long, Long, Void>mapWithEntryProcessor(name, Entry::getKey, item -> new OnMembers.SetToOne())),
                mapSink("SinkBuilder.sinkBuilder", name -> SinkBuilder.sinkBuilder(name, context -> Engine.member(context).getMap(name))
                        .<Entry<Long, Long>>receiveFn((map, item) -> map.set(item.getKey(), item.getValue()))
                        .build()),
                sink("Sinks.cache", "cache", name -> Sinks.<Entry<Long, Long>>cache(name), ConnectorRows::readCache),
                sink("Sinks.list", "list", Sinks::list, name -> Main.client().getList(name)),
                sink("Sinks.reliableTopic", "ringbuffer", Sinks::reliableTopic, name -> Ringbuffers.readAll(Ringbuffers.ofTopic(Main.client(), name))),
                sink("Sinks.observable", "ringbuffer", Sinks::observable, ConnectorRows::readObservable),
                StreamRow.mapJournal("Sources.mapJournal", name -> Sources.mapJournal(name, START_FROM_OLDEST)),
                WrittenJournalJob.ROW,
                StreamRow.cacheJournal("Sources.cacheJournal", name -> Sources.cacheJournal(name, START_FROM_OLDEST)));
    }

    private static List<Object> readCache(String name) {
        List<Object> entries = new ArrayList<>();
        Main.client().getCacheManager().getCache(name).forEach(item -> entries.add(entry(item.getKey(), item.getValue())));
        return entries;
    }

    /** Leaves out the markers with which earlier jobs of this name ended. */
    private static List<Object> readObservable(String name) {
        List<Object> items = Ringbuffers.readAll(Main.client().getRingbuffer("__jet.observables." + name));
        items.removeIf(item -> !(item instanceof Entry));
        return items;
    }
}
