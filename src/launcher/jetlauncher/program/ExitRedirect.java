package jetlauncher.program;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;

/**
 * Redirects a class's calls of {@code System.exit} by changing their owner in its constant pool (JVM specification,
 * section 4.4). A shutdown hook could not see the exit status, and recent Java versions have no security manager.
 */
final class ExitRedirect {
    private static final int COUNT_OFFSET = 8;
    private static final byte UTF8 = 1;
    private static final byte LONG = 5;
    private static final byte DOUBLE = 6;
    private static final byte CLASS = 7;
    private static final byte METHOD = 10;
    /** The size of a constant by its tag, without the text of a string. */
    private static final int[] SIZES = {0, 3, 0, 5, 5, 9, 9, 3, 3, 5, 5, 5, 5, 0, 0, 4, 3, 5, 5, 3, 3};

    private final ByteBuffer file;
    /** The position of each constant, or 0 for an unused index. */
    private final int[] offsets;

    private final int poolEnd;

    private ExitRedirect(byte[] classFile) {
        file = ByteBuffer.wrap(classFile);
        offsets = new int[file.getChar(COUNT_OFFSET)];
        int offset = COUNT_OFFSET + 2;
        for (int index = 1; index < offsets.length; index++) {
            offsets[index] = offset;
            byte tag = file.get(offset);
            offset += SIZES[tag] + (tag == UTF8 ? file.getChar(offset + 1) : 0);
            if (tag == LONG || tag == DOUBLE) index++;
        }
        poolEnd = offset;
    }

    /** Returns a class file that calls {@code target.exit(int)} instead, or null if there is nothing to change. */
    static byte[] apply(byte[] classFile, Class<?> target) {
        try {
            ExitRedirect redirect = new ExitRedirect(classFile);
            for (int offset : redirect.offsets) {
                if (redirect.isSystemExit(offset)) return redirect.withOwner(offset, target);
            }
            return null;
        } catch (IndexOutOfBoundsException e) {
            // The JVM explains what is wrong with the file when it loads the original.
            return null;
        }
    }

    private boolean isSystemExit(int offset) {
        return file.get(offset) == METHOD
                && nameAt(offset + 3).equals("exit")
                && nameAt(offset + 1).equals("java/lang/System");
    }

    /** Follows a reference to a class or to a name and type, both of which begin with the index of their name. */
    private String nameAt(int reference) {
        int text = offsets[file.getChar(offsets[file.getChar(reference)] + 1)];
        return new String(file.array(), text + 3, file.getChar(text + 1), ISO_8859_1);
    }

    /** The new constants are appended, so that all existing indexes stay valid. */
    private byte[] withOwner(int method, Class<?> owner) {
        byte[] name = owner.getName().replace('.', '/').getBytes(ISO_8859_1);
        int nameIndex = offsets.length;
        ByteBuffer result = ByteBuffer.allocate(file.capacity() + SIZES[UTF8] + name.length + SIZES[CLASS]);
        result.put(file.array(), 0, poolEnd);
        result.put(UTF8).putChar((char) name.length).put(name);
        result.put(CLASS).putChar((char) nameIndex);
        result.put(file.array(), poolEnd, file.capacity() - poolEnd);
        result.putChar(method + 1, (char) (nameIndex + 1));
        result.putChar(COUNT_OFFSET, (char) (nameIndex + 2));
        return result.array();
    }
}
