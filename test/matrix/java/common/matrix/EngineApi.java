package matrix;

import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.core.HazelcastInstance;

import java.io.File;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Lists the features of the engine on the class path by reflection, as {@code Class.method} or {@code Class.method:FORMAT}. */
final class EngineApi {

    private static final Pattern API_CLASS = Pattern.compile("com/hazelcast/(core/HazelcastInstance|cp/CPSubsystem|jet/pipeline/"
            + "((\\w+/)?\\w*(Sources|Sinks)|SourceBuilder|SinkBuilder|ServiceFactories|WindowDefinition|\\w*Stage(With\\w+)?))\\.class");
    private static final Pattern SQL_CONNECTOR = Pattern.compile("com/hazelcast/jet/sql/.*/(\\w+)SqlConnector\\.class");

    private EngineApi() {
    }

    static Set<String> features() throws Exception {
        Set<String> features = new TreeSet<>();
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
            try (JarFile jar = new JarFile(path)) {
                for (JarEntry entry : Collections.list(jar.entries())) {
                    String file = entry.getName();
                    if (API_CLASS.matcher(file).matches()) {
                        addMethods(Class.forName(file.replace(".class", "").replace('/', '.')), features);
                    } else if (SQL_CONNECTOR.matcher(file).matches()) {
                        features.add(SQL_CONNECTOR.matcher(file).replaceAll("SqlConnector.$1"));
                    }
                }
            }
        }
        return features;
    }

    private static void addMethods(Class<?> type, Set<String> features) {
        for (Method method : type.getDeclaredMethods()) {
            boolean isEntryPoint = type.isInterface() || Modifier.isStatic(method.getModifiers());
            if (isEntryPoint && Modifier.isPublic(method.getModifiers()) && !isInherited(method)) {
                formats(method).forEach(format -> features.add(type.getSimpleName() + "." + method.getName() + format));
            }
        }
    }

    private static boolean isInherited(Method method) {
        return Arrays.stream(method.getDeclaringClass().getInterfaces())
                .flatMap(parent -> Arrays.stream(parent.getMethods()))
                .anyMatch(inherited -> inherited.getName().equals(method.getName()));
    }

    /** A structure has in-memory formats if its configuration class does. */
    private static List<String> formats(Method method) {
        if (method.getDeclaringClass() != HazelcastInstance.class) {
            return List.of("");
        }
        try {
            String structure = method.getName().replaceAll("^get|Manager$", "");
            Class.forName("com.hazelcast.config." + structure + "Config").getMethod("getInMemoryFormat");
            return Arrays.stream(InMemoryFormat.values()).map(format -> ":" + format).collect(Collectors.toList());
        } catch (ReflectiveOperationException e) {
            return List.of("");
        }
    }
}
