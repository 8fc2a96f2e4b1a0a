package matrix;

import com.hazelcast.jet.pipeline.Sources;

import java.util.ArrayList;
import java.util.List;

import static com.hazelcast.jet.pipeline.JournalInitialPosition.START_FROM_OLDEST;

/** The rows that not every engine version has. */
final class VersionRows {

    private VersionRows() {
    }

    static List<Row> all() {
        List<Row> rows = new ArrayList<>(PlatformRows.all());
        rows.add(StreamRow.mapJournal("Sources.mapJournalEntries", name -> Sources.mapJournalEntries(name, START_FROM_OLDEST)));
        rows.add(StreamRow.cacheJournal("Sources.cacheJournalEntries", name -> Sources.cacheJournalEntries(name, START_FROM_OLDEST)));
        return rows;
    }
}
