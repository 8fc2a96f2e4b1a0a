package matrix;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All rows that this engine version has. */
final class Rows {

    static final List<Row> ALL = Stream.of(
            DataRows.all(), StatefulRows.rolling(), StatefulRows.windows(), LookupRows.replicated(), LookupRows.services(), LookupRows.joins(),
            ConnectorRows.all(), BatchRow.all(), VersionRows.all()).flatMap(List::stream).collect(Collectors.toList());

    private Rows() {
    }

    /** @param names separated by commas */
    static List<Row> named(String names) {
        return Stream.of(names.split(",")).map(Rows::find).collect(Collectors.toList());
    }

    static Row find(String name) {
        return ALL.stream().filter(row -> row.name.equals(name)).findAny().orElseThrow(() -> new IllegalArgumentException("no row " + name));
    }
}
