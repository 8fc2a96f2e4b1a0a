package jetagent.metrics;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import jetagent.common.Time;

/** Starts each kind of garbage collection. Java has a call only for the full one. */
final class GarbageCollection {
    private static final String YOUNG = "Copy|ParNew|PS Scavenge|G1 Young Generation";
    private static final String OLD = "MarkSweepCompact|PS MarkSweep|G1 Old Generation";
    /** Since Java 20, this counts the two pauses of each concurrent cycle: remark and cleanup. */
    private static final String CYCLE_PAUSES = "G1 Concurrent GC";

    private static final String INTERVAL_OPTION = "G1PeriodicGCInterval";
    private static final long MARK_MILLIS = 40_000;
    /** After a cycle, G1 prepares in one young collection, and then spreads the old regions over eight. */
    private static final int MIXED_COLLECTIONS = 9;
    /** G1 would allocate much larger arrays in the old generation. */
    private static final int FILLER_BYTES = 64 * 1024;

    /** Keeps the compiler from removing the allocations. */
    static volatile byte[] filler;

    private GarbageCollection() {}

    /** Fills the young generation, which only brings its next collection forward. Returns false if there is none. */
    static boolean young() {
        if (!exists(YOUNG)) {
            return false;
        }
        String any = YOUNG + "|" + OLD;
        long before = count(any);
        for (long megabytes = Runtime.getRuntime().maxMemory() >> 20;
                megabytes > 0 && count(any) == before;
                megabytes--) {
            for (int bytes = 0; bytes < 1 << 20; bytes += FILLER_BYTES) {
                filler = new byte[FILLER_BYTES];
            }
        }
        filler = null;
        return true;
    }

    /** Lets G1 mark the heap while the member runs, and free old regions in short pauses. Returns false if it cannot. */
    static boolean concurrent() throws InterruptedException {
        if (!exists(CYCLE_PAUSES) || !"true".equals(option("G1PeriodicGCInvokesConcurrent"))) {
            return false;
        }
        long start = Time.millis();
        long pauses = count(CYCLE_PAUSES);
        String interval = option(INTERVAL_OPTION);
        diagnostics().setVMOption(INTERVAL_OPTION, "20");
        try {
            awaitCyclePauses(pauses + 1, MARK_MILLIS);
        } finally {
            diagnostics().setVMOption(INTERVAL_OPTION, interval);
        }
        // No second pause follows if the first one ended a cycle that was already running.
        awaitCyclePauses(pauses + 2, 1_000 + Time.millis() - start);
        for (int round = 0; round < MIXED_COLLECTIONS; round++) {
            Thread.sleep(200);
            young();
        }
        return true;
    }

    /** Returns false if the JVM ignores the request. */
    static boolean full() {
        System.gc();
        return !"true".equals(option("DisableExplicitGC"));
    }

    private static void awaitCyclePauses(long pauses, long millis) throws InterruptedException {
        long deadline = Time.millis() + millis;
        while (count(CYCLE_PAUSES) < pauses && Time.millis() < deadline) {
            Thread.sleep(10);
        }
    }

    private static boolean exists(String names) {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(collector -> collector.getName().matches(names));
    }

    private static long count(String names) {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().matches(names))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    /** Returns null on a JVM that lacks the option. */
    private static String option(String name) {
        try {
            return diagnostics().getVMOption(name).getValue();
        } catch (RuntimeException | LinkageError unsupported) {
            return null;
        }
    }

    private static HotSpotDiagnosticMXBean diagnostics() {
        return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    }
}
