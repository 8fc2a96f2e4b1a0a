package jetlauncher.program;

import com.hazelcast.instance.BuildInfoProvider;
import com.hazelcast.internal.json.Json;
import com.hazelcast.internal.json.JsonObject;
import com.hazelcast.internal.json.JsonValue;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.nio.serialization.DataSerializable;
import com.hazelcast.nio.serialization.Portable;
import java.io.Externalizable;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.Serializable;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads the fields that Compact or Java serialization saves of the program's keys and state. It leaves out a class that
 * decides for itself what is saved, and one from the members' class path, for which the cluster may have a serializer.
 */
public final class ClassFields {
    private static final int MAX_DEPTH = 4;
    private static final String COMPACT_TYPES =
            "java\\.(lang\\.(String|Boolean|Byte|Character|Short|Integer|Long|Float|Double)"
                    + "|math\\.BigDecimal|time\\.(LocalTime|LocalDate|LocalDateTime|OffsetDateTime))";
    private static final String COMPACT_COLLECTIONS = "java\\.util\\.((Array)?List|(Hash)?(Set|Map))";
    private static final String HASHED = "java\\.util\\.(Hash|LinkedHash)?(Set|Map)";
    private static final String ORDERED = "java\\.util\\..*(Tree|LinkedHash|SkipList|Enum)(Set|Map)";

    private final JobConfig config;
    private final ClassLoader program;

    public ClassFields(JobConfig config, ClassLoader program) {
        this.config = config;
        this.program = program;
    }

    /** Describes the saved fields by their paths, for the comparison of two revisions. */
    JsonValue layout(Class<?> type) {
        if (!isSavedByField(type)) return Json.NULL;
        JsonObject fields = new JsonObject();
        // An unsupported field has no saved values, so its correction must not be held back.
        nestedFields(type)
                .forEach((path, field) -> fields.add(
                        path, isCompact(type) && isUnsupported(field) ? "?" : savedType(field.getGenericType())));
        return new JsonObject().add("name", type.getName()).add("fields", fields);
    }

    /** Returns the set or map in a key whose bytes depend on how it was filled, or null. */
    String hashedCollection(Class<?> key) {
        if (key.getName().matches(HASHED)) return key.getName();
        for (Field field : nestedFields(key).values()) {
            if (field.getType().getName().matches(HASHED)) return nameOf(field);
        }
        return null;
    }

    /** Returns a transient field of a primitive type, or null. A transient object is usually a cache or a connection. */
    String transientValue(Object state) {
        if (!isSavedByField(state.getClass())) return null;
        for (Field field : state.getClass().getDeclaredFields()) {
            if (Modifier.isTransient(field.getModifiers()) && field.getType().isPrimitive()) return nameOf(field);
        }
        return null;
    }

    /** Returns a field of a plain class that Compact serialization rejects, or null. */
    String unsupportedField(Class<?> type) {
        if (!isCompact(type)) return null;
        for (Field field : nestedFields(type).values()) {
            if (isUnsupported(field)) {
                return nameOf(field) + " (" + field.getGenericType().getTypeName() + ")";
            }
        }
        return null;
    }

    /** Returns the class in a new state that a snapshot cannot save, or null. Compact classes have their own check. */
    String unserializable(Object state) throws IOException {
        Class<?> type = state.getClass();
        if (!isSavedByField(type) || isCompact(type)) return null;
        try {
            CompactClasses.reachable(state, any -> true);
        } catch (NotSerializableException e) {
            return e.getMessage();
        }
        // A field may get its value only with the first item.
        return nestedFields(type).values().stream()
                .map(Field::getType)
                .filter(held -> isSavedByField(held) && !isAny(held, Serializable.class))
                .map(Class::getName)
                .findFirst()
                .orElse(null);
    }

    /** Returns a field of a new state whose ordered collection Compact serialization restores as a hashed one, or null. */
    String orderedCollection(Object state) throws IllegalAccessException {
        return orderedCollection(state, MAX_DEPTH);
    }

    private String orderedCollection(Object owner, int depth) throws IllegalAccessException {
        if (depth == 0 || !isCompact(owner.getClass())) return null;
        for (Field field : savedFields(owner.getClass())) {
            field.setAccessible(true);
            Object value = field.get(owner);
            if (value == null) continue;
            if (field.getType().getName().matches(COMPACT_COLLECTIONS)
                    && value.getClass().getName().matches(ORDERED)) return nameOf(field);
            String nested = orderedCollection(value, depth - 1);
            if (nested != null) return nested;
        }
        return null;
    }

    private static boolean isUnsupported(Field field) {
        boolean isContainer =
                field.getType().isArray() || field.getType().getName().matches(COMPACT_COLLECTIONS);
        Stream<Type> values = isContainer ? elements(field.getGenericType()).stream() : Stream.of(field.getType());
        return values.map(ClassFields::erased).anyMatch(ClassFields::isRejected);
    }

    private static boolean isRejected(Class<?> type) {
        if (type.isEnum() || type.getName().matches(COMPACT_TYPES)) return false;
        return isAny(type, Serializable.class, DataSerializable.class, Collection.class, Map.class);
    }

    private boolean isCompact(Class<?> type) {
        return isSavedByField(type)
                && !isAny(type, Serializable.class)
                && !BuildInfoProvider.getBuildInfo().getVersion().startsWith("4.");
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isSavedByField(Class<?> type) {
        if (type.getClassLoader() != program || type.isEnum() || Modifier.isAbstract(type.getModifiers())) return false;
        if (isAny(type, DataSerializable.class, Portable.class, Externalizable.class, Collection.class, Map.class))
            return false;
        return !hasOwnFormat(type);
    }

    /** Whether the engine prefers another format to Java serialization for this class. */
    boolean hasOwnSerializer(Class<?> type) {
        return isAny(type, DataSerializable.class, Portable.class)
                || config.getSerializerConfigs().containsKey(type.getName());
    }

    private boolean hasOwnFormat(Class<?> type) {
        if (type == null) return false;
        return config.getSerializerConfigs().containsKey(type.getName())
                || type.getName().matches("com\\.hazelcast\\.jet\\.(datamodel|accumulator)\\..*")
                || Arrays.stream(type.getDeclaredMethods())
                        .anyMatch(method -> method.getName().matches("readObject|readResolve|writeReplace"))
                || Arrays.stream(type.getInterfaces()).anyMatch(this::hasOwnFormat)
                || hasOwnFormat(type.getSuperclass());
    }

    private Map<String, Field> nestedFields(Class<?> type) {
        Map<String, Field> fields = new LinkedHashMap<>();
        addFields(fields, "", type, new ArrayList<>());
        return fields;
    }

    private void addFields(Map<String, Field> fields, String prefix, Type type, List<Class<?>> owners) {
        List<Type> elements = elements(type);
        for (int index = 0; index < elements.size(); index++) {
            addFields(fields, index < elements.size() - 1 ? prefix + "key." : prefix, elements.get(index), owners);
        }
        Class<?> owner = erased(type);
        if (owners.size() == MAX_DEPTH || owners.contains(owner) || !isSavedByField(owner)) return;
        owners.add(owner);
        for (Field field : savedFields(owner)) {
            fields.put(prefix + field.getName(), field);
            addFields(fields, prefix + field.getName() + ".", field.getGenericType(), owners);
        }
        owners.remove(owner);
    }

    @SuppressWarnings("ReferenceEquality")
    private List<Field> savedFields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> owner = type; owner.getClassLoader() == program; owner = owner.getSuperclass()) {
            fields.addAll(Arrays.asList(owner.getDeclaredFields()));
        }
        fields.removeIf(field -> Modifier.isStatic(field.getModifiers()) || Modifier.isTransient(field.getModifiers()));
        return fields;
    }

    /**
     * Types that can read each other's values get the same name, such as int and Integer, or a list and an array. A
     * question mark stands for a type that says too little about its values.
     */
    private String savedType(Type type) {
        List<Type> elements = elements(type);
        if (elements.size() == 1) return savedType(elements.get(0)) + "[]";
        if (elements.size() == 2) return "Map<" + savedType(elements.get(0)) + ", " + savedType(elements.get(1)) + ">";
        Class<?> value = MethodType.methodType(erased(type)).unwrap().returnType();
        if (value.isEnum() || value == String.class) return "text";
        if (value.isPrimitive() || value.getName().matches("java\\.(math|time)\\.\\w+")) return value.getSimpleName();
        return isSavedByField(value) ? "object" : "?";
    }

    private static List<Type> elements(Type type) {
        Class<?> container = erased(type);
        if (container.isArray()) return Arrays.asList(container.getComponentType());
        boolean hasElements = type instanceof ParameterizedType
                && isAny(container, Collection.class, Map.class)
                && container.getName().startsWith("java.");
        return hasElements ? Arrays.asList(((ParameterizedType) type).getActualTypeArguments()) : new ArrayList<>();
    }

    private static Class<?> erased(Type type) {
        if (type instanceof ParameterizedType) return erased(((ParameterizedType) type).getRawType());
        return type instanceof Class ? (Class<?>) type : Object.class;
    }

    private static boolean isAny(Class<?> type, Class<?>... supertypes) {
        return Arrays.stream(supertypes).anyMatch(each -> each.isAssignableFrom(type));
    }

    private static String nameOf(Field field) {
        return field.getDeclaringClass().getName() + "." + field.getName();
    }
}
