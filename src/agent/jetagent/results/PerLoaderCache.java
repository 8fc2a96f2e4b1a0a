package jetagent.results;

import com.hazelcast.internal.util.ConcurrentReferenceHashMap;
import java.lang.ref.WeakReference;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Replaces each cache of Compact serialization, whose keys are either classes or type names. What the engine finds for a
 * type name is visible only to threads with the same context class loader, and no entry keeps a job's loader alive.
 *
 * <p>The engine adds the configured serializers with {@link #putIfAbsent}, and all threads see those.
 */
public final class PerLoaderCache<K, V> extends AbstractMap<K, V> {
    private static final ClassLoader MEMBER_LOADER = PerLoaderCache.class.getClassLoader();
    private static final int HIT_SLOTS = 1_024;
    private static final int MISSES_PER_REPLACEMENT = 256;

    private final ConcurrentHashMap<K, V> shared = new ConcurrentHashMap<>();
    /** The values refer to their class, so a map with weak keys would never release it. */
    private final ClassValue<AtomicReference<V>> byJobClass = new Slots<>();
    /** The engine also caches each of these values by its class, which keeps it alive for as long as the class. */
    private final Map<ClassLoader, Map<K, WeakReference<V>>> namesByLoader = new ConcurrentReferenceHashMap<>();

    /**
     * Answers repeated lookups as fast as the engine's own map. A slot needs no invalidation, because the engine replaces a
     * value only with an equivalent one.
     */
    private final Hit[] hits = new Hit[HIT_SLOTS];

    @Override
    public V get(Object key) {
        if (key instanceof String) {
            String name = (String) key;
            V value = hitAt(name.hashCode(), name, loaderOfThisThread());
            return value != null ? value : getAfterMiss(key, name, loaderOfThisThread());
        }
        V value = hitAt(System.identityHashCode(key), null, key);
        return value != null ? value : getAfterMiss(key, null, key);
    }

    @SuppressWarnings("unchecked")
    private V hitAt(int hash, String name, Object owner) {
        Hit hit = hits[hash & (HIT_SLOTS - 1)];
        return hit != null && hit.name == name && hit.owner.get() == owner ? (V) hit.get() : null;
    }

    private V getAfterMiss(Object key, String name, Object owner) {
        // Hashing the loader is slow, so only jobs that share a type name pay for it.
        int secondHash = 31 * key.hashCode() + System.identityHashCode(owner) + 1;
        V value = hitAt(secondHash, name, owner);
        if (value == null) {
            value = find(key);
        }
        // Occasional replacement evicts the entries of ended jobs, without constant writes by jobs that share a slot.
        if (value != null && ThreadLocalRandom.current().nextInt(MISSES_PER_REPLACEMENT) == 0) {
            Hit hit = new Hit(name, owner, value);
            hits[key.hashCode() & (HIT_SLOTS - 1)] = hit;
            hits[secondHash & (HIT_SLOTS - 1)] = hit;
        }
        return value;
    }

    private V find(Object key) {
        if (isJobClass(key)) {
            return byJobClass.get((Class<?>) key).get();
        }
        V value = shared.get(key);
        if (value != null || key instanceof Class) {
            return value;
        }
        WeakReference<V> found = namesOfThisThread().get(key);
        return found == null ? null : found.get();
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public V put(K key, V value) {
        if (key instanceof Class) {
            return isJobClass(key) ? byJobClass.get((Class<?>) key).getAndSet(value) : shared.put(key, value);
        }
        WeakReference<V> previous = namesOfThisThread().put(key, new WeakReference<>(value));
        return previous == null ? null : previous.get();
    }

    @Override
    public V putIfAbsent(K key, V value) {
        // A client that a job creates can be configured with the job's classes.
        if (isJobClass(key)) {
            byJobClass.get((Class<?>) key).compareAndSet(null, value);
        }
        return shared.putIfAbsent(key, value);
    }

    /** This holds no lock, because loading a job's class calls other members. Concurrent calls compute equivalent values. */
    @Override
    public V computeIfAbsent(K key, Function<? super K, ? extends V> compute) {
        V value = get(key);
        if (value == null) {
            value = compute.apply(key);
            put(key, value);
        }
        return value;
    }

    /** The engine lists a cache only to validate its configuration. */
    @Override
    public Set<Entry<K, V>> entrySet() {
        return shared.entrySet();
    }

    private static boolean isJobClass(Object key) {
        ClassLoader loader = key instanceof Class ? ((Class<?>) key).getClassLoader() : null;
        return loader != null && loader != MEMBER_LOADER;
    }

    private Map<K, WeakReference<V>> namesOfThisThread() {
        return namesByLoader.computeIfAbsent(loaderOfThisThread(), first -> new ConcurrentHashMap<>());
    }

    private static ClassLoader loaderOfThisThread() {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return loader == null ? MEMBER_LOADER : loader;
    }

    /** The value for a type name and the loader that owns it, or for a class, which is then the owner and has no name. */
    private static final class Hit extends WeakReference<Object> {
        final String name;
        final WeakReference<Object> owner;

        Hit(String name, Object owner, Object value) {
            super(value);
            this.name = name;
            this.owner = new WeakReference<>(owner);
        }
    }

    private static final class Slots<V> extends ClassValue<AtomicReference<V>> {
        @Override
        protected AtomicReference<V> computeValue(Class<?> type) {
            return new AtomicReference<>();
        }
    }
}
