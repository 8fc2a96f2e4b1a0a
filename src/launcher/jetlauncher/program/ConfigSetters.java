package jetlauncher.program;

import com.hazelcast.jet.config.ProcessingGuarantee;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.security.ProtectionDomain;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Records which settings the program has chosen, because a {@code JobConfig} looks the same whether a setting is unset
 * or turned off. In this JVM, two of its setters first call the method of the same name here. That also covers calls by
 * reflection and from libraries. The members use the original class.
 */
public final class ConfigSetters {
    private static final String CONFIG = "com.hazelcast.jet.config.JobConfig";
    private static final byte ALOAD_0 = 0x2a;
    private static final byte INVOKESTATIC = (byte) 0xb8;
    private static final int CALL_BYTES = 4;

    private static final Set<Object> WITH_GUARANTEE = identitySet();
    private static final Set<Object> WITH_PROTECTION = identitySet();

    private ConfigSetters() {}

    /** Call it before anything loads {@code JobConfig}. Without the patch, a setting that is off counts as unset. */
    public static void watch() {
        if ("false".equals(System.getProperty("jetoperator.watchSetters"))) return;
        try {
            Class<?> neighbor = ProcessingGuarantee.class;
            byte[] file = ProgramClassLoader.read(
                    neighbor.getResource("JobConfig.class").openConnection());
            file = withCall(withCall(file, "setProcessingGuarantee"), "setSplitBrainProtection");
            Method define = ClassLoader.class.getDeclaredMethod(
                    "defineClass", String.class, byte[].class, int.class, int.class, ProtectionDomain.class);
            define.setAccessible(true);
            define.invoke(neighbor.getClassLoader(), CONFIG, file, 0, file.length, neighbor.getProtectionDomain());
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            System.out.println("Only spec.config can turn the job's guarantee or split-brain protection off, "
                    + "because the program's JobConfig cannot be watched: " + e);
        }
    }

    public static void setProcessingGuarantee(Object config) {
        WITH_GUARANTEE.add(config);
    }

    public static void setSplitBrainProtection(Object config) {
        WITH_PROTECTION.add(config);
    }

    public static boolean hasSetGuarantee(Object config) {
        return WITH_GUARANTEE.contains(config);
    }

    public static boolean hasSetProtection(Object config) {
        return WITH_PROTECTION.contains(config);
    }

    private static Set<Object> identitySet() {
        return Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    /** Rewrites the setter's Code attribute (JVM specification, section 4.7.3), and drops its debugging information. */
    private static byte[] withCall(byte[] classFile, String setter) {
        ConstantPool pool = new ConstantPool(classFile);
        ByteBuffer file = ByteBuffer.wrap(classFile);
        int attribute = findCode(file, pool, setter);
        int oldEnd = attribute + 6 + file.getInt(attribute + 2);
        int codeLength = file.getInt(attribute + 10);
        int code = attribute + 14;
        requireStraightCode(file, pool, code + codeLength);
        int newLength = 8 + CALL_BYTES + codeLength + 4;
        ByteBuffer result = ByteBuffer.allocate(attribute + 6 + newLength + classFile.length - oldEnd);
        result.put(classFile, 0, attribute + 2).putInt(newLength).put(classFile, attribute + 6, 4);
        result.putInt(CALL_BYTES + codeLength).put(ALOAD_0).put(INVOKESTATIC);
        result.putChar(pool.addMethod(ConfigSetters.class, setter, "(Ljava/lang/Object;)V"));
        result.put(classFile, code, codeLength).putInt(0).put(classFile, oldEnd, classFile.length - oldEnd);
        return pool.insertInto(result.array());
    }

    /** Jumps and exception handlers come with a table of positions, which the inserted call would make wrong. */
    private static void requireStraightCode(ByteBuffer file, ConstantPool pool, int codeEnd) {
        boolean isStraight = file.getChar(codeEnd) == 0;
        int position = codeEnd + 4;
        for (int left = file.getChar(codeEnd + 2); isStraight && left > 0; left--) {
            isStraight = !pool.textAt(position).equals("StackMapTable");
            position += 6 + file.getInt(position + 2);
        }
        if (!isStraight) throw new IllegalStateException("a setter of this engine version has branches");
    }

    /** Walks through the fields and then the methods, which have the same layout. */
    private static int findCode(ByteBuffer file, ConstantPool pool, String method) {
        int position = pool.end + 8 + 2 * file.getChar(pool.end + 6);
        for (int table = 0; table < 2; table++) {
            int members = file.getChar(position);
            for (position += 2; members > 0; members--) {
                boolean isWanted = pool.textAt(position + 2).equals(method);
                int attributes = file.getChar(position + 6);
                for (position += 8; attributes > 0; attributes--) {
                    if (isWanted && pool.textAt(position).equals("Code")) return position;
                    position += 6 + file.getInt(position + 2);
                }
            }
        }
        throw new IllegalStateException("this engine version has no method " + method);
    }
}
