package jetagent.common;

import java.lang.reflect.Field;

/** Reads private fields, including inherited ones. */
public final class Fields {
    private Fields() {}

    public static Object field(Object owner, String name, Object ifAbsent) throws ReflectiveOperationException {
        try {
            return field(owner, name);
        } catch (NoSuchFieldException absent) {
            return ifAbsent;
        }
    }

    public static Object field(Object owner, String name) throws ReflectiveOperationException {
        return find(owner, name).get(owner);
    }

    public static Field find(Object owner, String name) throws NoSuchFieldException {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!field.getName().equals(name)) continue;
                field.setAccessible(true);
                return field;
            }
        }
        throw new NoSuchFieldException(name);
    }
}
