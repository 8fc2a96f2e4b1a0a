package restarts;

import static jetagent.common.Fields.field;

import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.jet.JetInstance;
import com.hazelcast.jet.core.Processor;
import com.hazelcast.jet.impl.processor.ProcessorWrapper;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Lists the processors that the engine has, and those that have run. */
final class Processors {
    static final Set<String> USED = new TreeSet<>();

    private Processors() {}

    static Object service(JetInstance member, String name) throws ReflectiveOperationException {
        Object instance = member.getHazelcastInstance();
        return field(
                ((HazelcastInstanceImpl) field(instance, "original", instance))
                        .node.nodeEngine.getService("hz:impl:jetService"),
                name);
    }

    static void recordUse(JetInstance member) throws ReflectiveOperationException {
        for (Object execution :
                ((Map<?, ?>) field(service(member, "jobExecutionService"), "executionContexts")).values()) {
            of(execution)
                    .forEach(
                            processor -> USED.add(shortName(processor.getClass().getName())));
        }
    }

    /** Includes the wrappers and what they wrap. */
    static List<Object> of(Object execution) throws ReflectiveOperationException {
        List<Object> processors = new ArrayList<>();
        for (Object tasklet : ((List<?>) field(execution, "tasklets")).toArray()) {
            Object processor = field(tasklet, "processor", null);
            while (processor != null) {
                processors.add(processor);
                processor = processor instanceof ProcessorWrapper ? ((ProcessorWrapper) processor).getWrapped() : null;
            }
        }
        return processors;
    }

    static Set<String> inEngine() throws IOException {
        Set<String> names = new TreeSet<>();
        for (String path : System.getProperty("java.class.path").split(":", -1)) {
            if (!path.endsWith(".jar")) {
                continue;
            }
            try (ZipFile jar = new ZipFile(path)) {
                jar.stream()
                        .map(ZipEntry::getName)
                        .filter(entry -> entry.matches("com/hazelcast/(jet|sql)/.*\\.class"))
                        .map(entry -> entry.replace(".class", "").replace('/', '.'))
                        .filter(Processors::isProcessor)
                        .forEach(name -> names.add(shortName(name)));
            }
        }
        return names;
    }

    private static boolean isProcessor(String name) {
        try {
            Class<?> type = Class.forName(name, false, Processors.class.getClassLoader());
            return Processor.class.isAssignableFrom(type) && !Modifier.isAbstract(type.getModifiers());
        } catch (ClassNotFoundException | NoClassDefFoundError needsOptionalLibrary) {
            return name.endsWith("P");
        }
    }

    private static String shortName(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }
}
