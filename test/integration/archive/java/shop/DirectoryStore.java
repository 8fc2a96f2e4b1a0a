package shop;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.MapLoaderLifecycleSupport;
import com.hazelcast.map.MapStoreAdapter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** A MapStore whose database is the directory in its property "directory". It is down while that directory is missing. */
public final class DirectoryStore extends MapStoreAdapter<Object, Object> implements MapLoaderLifecycleSupport {
    private Path directory;

    @Override
    public void init(HazelcastInstance member, Properties properties, String map) {
        directory = Path.of(properties.getProperty("directory"));
    }

    @Override
    public void destroy() {}

    @Override
    public void delete(Object key) {
        directory.resolve(String.valueOf(key)).toFile().delete();
    }

    @Override
    public void store(Object key, Object value) {
        try {
            Files.writeString(directory.resolve(String.valueOf(key)), "stored");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
