package jetlauncher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlTextTest {
    private static void check(String text) {
        new SqlText("field", text).requireOne("(SINK|INSERT) INTO", "SINK INTO");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"sink into a;", "/* ; */ INSERT\n-- it's\nINTO a VALUES (';')", "SINK INTO \"a;b\"; -- end"})
    void acceptsOneStatementButNotTwo(String text) {
        check(text);
        assertTrue(assertThrows(Failure.class, () -> check(text + "\n; DROP VIEW v"))
                .getMessage()
                .contains("single statement"));
    }

    @ParameterizedTest
    @CsvSource({
        "-- SINK INTO a, is empty",
        "select * from a, begins with SELECT *",
        "SINK INTOX a, begins with SINK INTOX"
    })
    void namesTheFieldAndWhatItBeginsWith(String text, String found) {
        assertTrue(assertThrows(Failure.class, () -> check(text)).getMessage().startsWith("field " + found));
    }

    @Test
    void expandsVariablesOnlyInLiteralsAndKeepsTheirValuesText() {
        SqlText text = new SqlText("field", "${A} \"${A}\" /* '${A}' */ 'it''s ${A}'");
        assertEquals("${A} \"${A}\" /* '${A}' */ 'it''s '';$1\\${A}'", text.expand(name -> "';$1\\${A}"));
    }

    @Test
    void namesAnUndefinedVariable() {
        SqlText text = new SqlText("field", "'${LOGIN}'");
        assertTrue(assertThrows(Failure.class, () -> text.expand(name -> null))
                .getMessage()
                .contains("${LOGIN}"));
    }

    @Test
    void errorsHaveTheLinesOfTheUsersStatement() {
        assertEquals(
                "line 1, column 2 to line 2, column 9",
                SqlDryRun.withOriginalLines("line 1, column 2 to line 3, column 9"));
    }
}
