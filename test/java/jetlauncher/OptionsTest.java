package jetlauncher;

import static java.util.Arrays.asList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OptionsTest {
    @Test
    void keepsRepeatedValuesUnchangedAndInOrder() {
        Options options = new Options(asList("--argument=--name=x", "--name=fraud", "--argument="));
        assertEquals(asList("--name=x", ""), options.all("argument"));
        assertEquals("fraud", options.text("name"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"name=x", "--name", "--other=x"})
    void rejectsAMalformedOrMissingArgument(String argument) {
        assertThrows(IllegalArgumentException.class, () -> new Options(asList(argument)).text("name"));
    }
}
