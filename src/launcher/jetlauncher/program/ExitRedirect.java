package jetlauncher.program;

import java.nio.ByteBuffer;

/**
 * Redirects a class's calls of {@code System.exit} by changing their owner in its constant pool. A shutdown hook could
 * not see the exit status, and recent Java versions have no security manager.
 */
final class ExitRedirect {
    private ExitRedirect() {}

    /** Returns a class file that calls {@code target.exit(int)} instead, or null if there is nothing to change. */
    static byte[] apply(byte[] classFile, Class<?> target) {
        try {
            ConstantPool pool = new ConstantPool(classFile);
            int position = pool.ownerOfMethod("java/lang/System", "exit");
            if (position < 0) return null;
            char owner = pool.addClass(target);
            return ByteBuffer.wrap(pool.insertInto(classFile))
                    .putChar(position, owner)
                    .array();
        } catch (IndexOutOfBoundsException e) {
            // The JVM explains what is wrong with the file when it loads the original.
            return null;
        }
    }
}
