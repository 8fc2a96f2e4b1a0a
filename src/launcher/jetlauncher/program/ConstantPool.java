package jetlauncher.program;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** The constants of a class file (JVM specification, section 4.4). New ones are appended, so that all indexes stay valid. */
final class ConstantPool {
    private static final int COUNT_OFFSET = 8;
    private static final byte UTF8 = 1;
    private static final byte LONG = 5;
    private static final byte DOUBLE = 6;
    private static final byte CLASS = 7;
    private static final byte METHOD = 10;
    private static final byte NAME_AND_TYPE = 12;
    /** The size of a constant by its tag, without the text of a string. */
    private static final int[] SIZES = {0, 3, 0, 5, 5, 9, 9, 3, 3, 5, 5, 5, 5, 0, 0, 4, 3, 5, 5, 3, 3};

    /** The position of the first byte after the pool. */
    final int end;

    private final ByteBuffer file;
    /** The position of each constant, or 0 for an unused index. */
    private final int[] offsets;

    private final ByteArrayOutputStream added = new ByteArrayOutputStream();
    private int count;

    ConstantPool(byte[] classFile) {
        file = ByteBuffer.wrap(classFile);
        count = file.getChar(COUNT_OFFSET);
        offsets = new int[count];
        int offset = COUNT_OFFSET + 2;
        for (int index = 1; index < offsets.length; index++) {
            offsets[index] = offset;
            byte tag = file.get(offset);
            offset += SIZES[tag] + (tag == UTF8 ? file.getChar(offset + 1) : 0);
            if (tag == LONG || tag == DOUBLE) index++;
        }
        end = offset;
    }

    /** Returns the position at which a reference to this method names its owner, or -1. */
    int ownerOfMethod(String owner, String name) {
        for (int offset : offsets) {
            if (file.get(offset) == METHOD
                    && nameAt(offset + 3).equals(name)
                    && nameAt(offset + 1).equals(owner)) return offset + 1;
        }
        return -1;
    }

    /** Returns the string whose index is at this position of the file. */
    String textAt(int position) {
        int text = offsets[file.getChar(position)];
        return new String(file.array(), text + 3, file.getChar(text + 1), ISO_8859_1);
    }

    /** Follows a reference to a class or to a name and type, both of which begin with the index of their name. */
    private String nameAt(int position) {
        return textAt(offsets[file.getChar(position)] + 1);
    }

    char addClass(Class<?> type) {
        return add(CLASS, addText(type.getName().replace('.', '/')));
    }

    char addMethod(Class<?> owner, String name, String descriptor) {
        return add(METHOD, addClass(owner), add(NAME_AND_TYPE, addText(name), addText(descriptor)));
    }

    private char addText(String text) {
        char index = add(UTF8, (char) text.length());
        added.write(text.getBytes(ISO_8859_1), 0, text.length());
        return index;
    }

    private char add(byte tag, char... values) {
        added.write(tag);
        for (char value : values) {
            added.write(value >> 8);
            added.write(value);
        }
        return (char) count++;
    }

    /** Inserts the new constants into a class file that has this pool. */
    byte[] insertInto(byte[] classFile) {
        ByteBuffer result = ByteBuffer.allocate(classFile.length + added.size());
        result.put(classFile, 0, end).put(added.toByteArray()).put(classFile, end, classFile.length - end);
        return result.putChar(COUNT_OFFSET, (char) count).array();
    }
}
