package matrix;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** A range of numbered values. Each value follows from its number, so a check needs no copy of the data. */
final class Items {

    /** Requests stay this small, so that the client is never the reason for a full heap. */
    private static final int BATCH = 50;

    final int from;
    final int to;
    private final int bytes;

    Items(int from, int to, int bytes) {
        this.from = from;
        this.to = to;
        this.bytes = bytes;
    }

    int count() {
        return to - from;
    }

    List<Items> batches() {
        List<Items> batches = new ArrayList<>();
        for (int start = from; start < to; start += BATCH) {
            batches.add(new Items(start, Math.min(to, start + BATCH), bytes));
        }
        return batches;
    }

    Map<Integer, String> entries() {
        Map<Integer, String> entries = new LinkedHashMap<>();
        for (int number = from; number < to; number++) {
            byte[] text = new byte[bytes];
            new SplittableRandom(number).nextBytes(text);
            for (int index = 0; index < bytes; index++) {
                text[index] = (byte) ('0' + (text[index] & 63));
            }
            entries.put(number, new String(text, StandardCharsets.US_ASCII));
        }
        return entries;
    }

    List<String> values() {
        return new ArrayList<>(entries().values());
    }
}
