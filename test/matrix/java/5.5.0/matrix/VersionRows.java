package matrix;

import java.util.List;

/** The rows that not every engine version has. */
final class VersionRows {

    private VersionRows() {
    }

    static List<Row> all() {
        return PlatformRows.all();
    }
}
