package jetagent.engine;

import static java.util.stream.Collectors.toList;

import com.hazelcast.config.CollectionConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.IndexConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MultiMapConfig;
import com.hazelcast.config.NamedConfig;
import com.hazelcast.config.NativeMemoryConfig;
import com.hazelcast.config.QueueConfig;
import com.hazelcast.config.ReplicatedMapConfig;
import com.hazelcast.config.RingbufferConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.config.ConfigUtils;
import com.hazelcast.internal.config.ConfigValidator;
import com.hazelcast.logging.ILogger;
import com.hazelcast.query.impl.IndexUtils;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.merge.SplitBrainMergePolicyProvider;
import com.hazelcast.spi.properties.HazelcastProperties;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import jetagent.common.Fields;
import jetagent.common.Reflection;

/** The entries of one kind of data structure in a running member's configuration. */
public final class ConfigSection {
    private static final Class<?>[][] MAP_CHECKS = {
        {Config.class, MapConfig.class, SplitBrainMergePolicyProvider.class},
        {
            MapConfig.class,
            NativeMemoryConfig.class,
            SplitBrainMergePolicyProvider.class,
            HazelcastProperties.class,
            ILogger.class
        }
    };

    /** The section's name in hazelcast.yaml. */
    public final String key;

    private final HazelcastInstance member;
    private final String kind;

    private ConfigSection(HazelcastInstance member, String key, String kind) {
        this.member = member;
        this.key = key;
        this.kind = kind;
    }

    public static ConfigSection ofMaps(HazelcastInstance member) {
        return new ConfigSection(member, "map", "Map");
    }

    public static List<ConfigSection> ofOtherStructures(HazelcastInstance member) {
        return Arrays.asList(
                new ConfigSection(member, "multimap", "MultiMap"),
                new ConfigSection(member, "replicatedmap", "ReplicatedMap"),
                new ConfigSection(member, "queue", "Queue"),
                new ConfigSection(member, "list", "List"),
                new ConfigSection(member, "set", "Set"),
                new ConfigSection(member, "ringbuffer", "Ringbuffer"),
                new ConfigSection(member, "topic", "Topic"),
                new ConfigSection(member, "reliable-topic", "ReliableTopic"));
    }

    /** {@link #copyOfApplicable} follows only the usual order of a lookup. */
    public static boolean prefersDynamicEntries(HazelcastInstance member) throws ReflectiveOperationException {
        return !Fields.field(member.getConfig(), "configSearcher")
                .getClass()
                .getSimpleName()
                .equals("StaticFirstSearcher");
    }

    public static List<IndexConfig> normalizedIndexes(String map, MapConfig config) {
        return config.getIndexConfigs().stream()
                .map(index -> IndexUtils.validateAndNormalize(map, index))
                .collect(toList());
    }

    /** Returns the member's own concurrent map, which began with the entries of its file. */
    public Map<String, NamedConfig> staticEntries() throws ReflectiveOperationException {
        return entriesOf(Fields.field(member.getConfig(), "staticConfig"));
    }

    /** Returns the entries that clients have added. */
    public Map<String, NamedConfig> dynamicEntries() throws ReflectiveOperationException {
        return entriesOf(Fields.field(member.getConfig(), "configurationService"));
    }

    @SuppressWarnings("unchecked")
    public Map<String, NamedConfig> entriesOf(Object owner) throws ReflectiveOperationException {
        return (Map<String, NamedConfig>) Reflection.call(owner.getClass().getMethod("get" + kind + "Configs"), owner);
    }

    /** Returns what the structure would get with these static entries. All copies have the same name, so that they can be compared. */
    public NamedConfig copyOfApplicable(Map<String, NamedConfig> entries, String structure)
            throws ReflectiveOperationException {
        Config config = member.getConfig();
        String name = structure.replaceFirst("@.*", "");
        NamedConfig found = ConfigUtils.lookupByPattern(config.getConfigPatternMatcher(), entries, name);
        if (found == null) {
            found = ConfigUtils.lookupByPattern(config.getConfigPatternMatcher(), dynamicEntries(), name);
        }
        Class<?> type = Class.forName("com.hazelcast.config." + kind + "Config");
        Constructor<?> copy = type.getDeclaredConstructor(type);
        copy.setAccessible(true);
        Object applicable = found == null ? entries.get("default") : found;
        NamedConfig result =
                (NamedConfig) (applicable == null ? type.getConstructor().newInstance() : copy.newInstance(applicable));
        result.setName("applicable");
        return result;
    }

    /** The ringbuffer of a reliable topic is configured under the topic's name. */
    public List<String> namesInUse() {
        String service = "hz:impl:" + Character.toLowerCase(kind.charAt(0)) + kind.substring(1) + "Service";
        return MemberInternals.engineOf(member).getProxyService().getDistributedObjectNames(service).stream()
                .map(name -> name.replaceFirst("^_hz_rb_", ""))
                .collect(toList());
    }

    /** Throws what the engine would throw at the first use. */
    public void validate(NamedConfig entry) throws ReflectiveOperationException {
        SplitBrainMergePolicyProvider policies =
                MemberInternals.engineOf(member).getSplitBrainMergePolicyProvider();
        if (entry instanceof MapConfig) {
            normalizedIndexes("map", (MapConfig) entry);
            validateMap((MapConfig) entry, policies);
        } else if (entry instanceof MultiMapConfig) {
            ConfigValidator.checkMultiMapConfig((MultiMapConfig) entry, policies);
        } else if (entry instanceof ReplicatedMapConfig) {
            ConfigValidator.checkReplicatedMapConfig((ReplicatedMapConfig) entry, policies);
        } else if (entry instanceof QueueConfig) {
            ConfigValidator.checkQueueConfig((QueueConfig) entry, policies);
        } else if (entry instanceof CollectionConfig) {
            ConfigValidator.checkCollectionConfig((CollectionConfig<?>) entry, policies);
        } else if (entry instanceof RingbufferConfig) {
            ConfigValidator.checkRingbufferConfig((RingbufferConfig) entry, policies);
        }
    }

    /** The parameters differ between versions. Reflection would also load the validator's JCache types, which may be absent. */
    private void validateMap(MapConfig entry, SplitBrainMergePolicyProvider policies) throws NoSuchMethodException {
        NodeEngine engine = MemberInternals.engineOf(member);
        Config config = engine.getConfig();
        List<Object> known = Arrays.asList(
                entry,
                config,
                config.getNativeMemoryConfig(),
                policies,
                engine.getProperties(),
                engine.getLogger(ConfigSection.class));
        for (Class<?>[] parameters : MAP_CHECKS) {
            Object[] arguments = Arrays.stream(parameters)
                    .map(type ->
                            known.stream().filter(type::isInstance).findFirst().orElse(null))
                    .toArray();
            try {
                MethodType type = MethodType.methodType(void.class, parameters);
                MethodHandles.lookup()
                        .findStatic(ConfigValidator.class, "checkMapConfig", type)
                        .invokeWithArguments(arguments);
                return;
            } catch (NoSuchMethodException otherVersion) {
                // The next signature is tried.
            } catch (RuntimeException | Error failure) {
                throw failure;
            } catch (Throwable impossible) {
                throw new IllegalStateException(impossible);
            }
        }
        throw new NoSuchMethodException("ConfigValidator.checkMapConfig");
    }
}
