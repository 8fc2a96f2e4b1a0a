package jetagent.results;

import static java.util.Arrays.asList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PerLoaderCacheTest {
    /** The cache fills its fast slots only on one of 256 misses. */
    private static final int LOOKUPS = 20_000;

    private final ClassLoader memberLoader = Thread.currentThread().getContextClassLoader();
    private final PerLoaderCache<Object, Object> cache = new PerLoaderCache<>();

    static final class Order {}

    /** Returns a class of the same name each time, from the loader of another job. */
    private static Class<?> loadInNewJob() throws ClassNotFoundException {
        URL[] classPath = {Order.class.getProtectionDomain().getCodeSource().getLocation()};
        return new URLClassLoader(classPath, null).loadClass(Order.class.getName());
    }

    private static void enterJobOf(Class<?> type) {
        Thread.currentThread().setContextClassLoader(type.getClassLoader());
    }

    @AfterEach
    void leaveJob() {
        Thread.currentThread().setContextClassLoader(memberLoader);
    }

    @Test
    void jobsThatShareATypeNameAlwaysGetTheirOwnValue() throws Exception {
        List<Class<?>> types = asList(loadInNewJob(), loadInNewJob());
        for (int round = 0; round < LOOKUPS; round++) {
            for (Class<?> type : types) {
                enterJobOf(type);
                assertSame(type, cache.computeIfAbsent("Order", name -> type));
                assertSame(type, cache.computeIfAbsent(type, key -> key));
            }
        }
        leaveJob();
        assertFalse(cache.containsKey("Order"));
    }

    @Test
    void namesWithTheSameHashStayApart() {
        cache.put("Aa", "first");
        cache.put("BB", "second");
        for (int round = 0; round < LOOKUPS; round++) {
            assertEquals(asList("first", "second"), asList(cache.get("Aa"), cache.get("BB")));
        }
    }

    @Test
    void aConfiguredValueAppliesToEveryJob() throws Exception {
        Class<?> type = loadInNewJob();
        cache.putIfAbsent("Order", "configured");
        cache.putIfAbsent(type, "configured");
        enterJobOf(loadInNewJob());
        assertEquals("configured", cache.computeIfAbsent("Order", name -> "found"));
        assertEquals("configured", cache.get(type));
        assertEquals("configured", cache.putIfAbsent("Order", "duplicate"));
        assertEquals(2, cache.size());
    }

    @Test
    void aThreadWithoutALoaderCountsAsOneOfTheMember() {
        enterJobOf(PerLoaderCache.class);
        cache.put("Order", "member");
        Thread.currentThread().setContextClassLoader(null);
        assertEquals("member", cache.get("Order"));
    }

    @Test
    void aValueLivesAsLongAsItsClass() throws Exception {
        Class<?> type = useInNewJob();
        System.gc();
        enterJobOf(type);
        assertEquals(asList(type), cache.get("Order"));
    }

    @Test
    void theLoaderOfAnEndedJobIsCollected() throws Exception {
        WeakReference<ClassLoader> loader = new WeakReference<>(useInNewJob().getClassLoader());
        for (int attempt = 0; attempt < 20 && loader.get() != null; attempt++) {
            System.gc();
        }
        assertNull(loader.get());
    }

    /** Like the engine, this caches a value that refers to its class under both keys. */
    private Class<?> useInNewJob() throws ClassNotFoundException {
        Class<?> type = loadInNewJob();
        enterJobOf(type);
        Object value = asList(type);
        cache.put(type, value);
        cache.put("Order", value);
        for (int round = 0; round < LOOKUPS; round++) {
            assertSame(cache.get(type), cache.get("Order"));
        }
        leaveJob();
        return type;
    }
}
