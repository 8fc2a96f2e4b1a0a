package jetlauncher.program;

import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.impl.pipeline.transform.Transform;
import com.hazelcast.nio.serialization.DataSerializable;
import com.hazelcast.nio.serialization.Portable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the program's classes that stateful stages take or return, and that fall back to Compact serialization. Members
 * without the agent's patch confuse these after a restart. A class that appears only inside a tuple or a list is not found.
 */
public final class CompactClasses {
    private CompactClasses() {}

    public static Set<String> of(Object pipeline, JobConfig config, ClassLoader program) {
        Set<String> names = new TreeSet<>();
        try {
            for (Object stage : reachable(pipeline, any -> true)) {
                if (!(stage instanceof Transform) || !StateShape.isStateful(stage)) continue;
                for (Object function : reachable(stage, part -> part == stage || !(part instanceof Transform))) {
                    for (Class<?> type : signature(function, program)) {
                        if (type.getClassLoader() == program && hasNoSerializer(type)) names.add(type.getName());
                    }
                }
            }
        } catch (IOException | RuntimeException | LinkageError unknown) {
            // The result only feeds a warning, so it may be incomplete.
        }
        names.removeAll(config.getSerializerConfigs().keySet());
        return names;
    }

    private static boolean hasNoSerializer(Class<?> type) {
        return !type.isInterface()
                && Stream.of(Serializable.class, DataSerializable.class, Portable.class)
                        .noneMatch(each -> each.isAssignableFrom(type));
    }

    private static List<Class<?>> signature(Object function, ClassLoader program) {
        List<Class<?>> types = new ArrayList<>();
        if (function instanceof SerializedLambda) {
            MethodType type = MethodType.fromMethodDescriptorString(
                    ((SerializedLambda) function).getInstantiatedMethodType(), program);
            types.addAll(type.parameterList());
            types.add(type.returnType());
        }
        for (Method method : function.getClass().getMethods()) {
            if (method.getName().matches("applyEx|getEx")) types.add(method.getReturnType());
        }
        return types;
    }

    static List<Object> reachable(Object root, Predicate<Object> isEntered) throws IOException {
        List<Object> found = new ArrayList<>();
        try (ObjectOutputStream visitor = new ObjectOutputStream(new ByteArrayOutputStream()) {
            {
                enableReplaceObject(true);
            }

            @Override
            protected Object replaceObject(Object object) {
                return isEntered.test(object) && found.add(object) ? object : null;
            }
        }) {
            visitor.writeObject(root);
        }
        return found;
    }
}
