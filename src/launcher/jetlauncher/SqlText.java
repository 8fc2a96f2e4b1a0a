package jetlauncher;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One SQL statement of the spec, split just far enough to tell its code from literals, quoted names and comments. */
final class SqlText {
    /** A doubled quote splits a literal or a name into two tokens, which makes no difference here. */
    private static final Pattern TOKEN =
            Pattern.compile("'[^']*'|\"[^\"]*\"|(?:--|//)[^\r\n]*|/\\*.*?\\*/|\\s+|\\w+|.", Pattern.DOTALL);

    private static final Pattern IGNORED = Pattern.compile("(?:--|//|/\\*|\\s).*", Pattern.DOTALL);
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([_a-zA-Z][_a-zA-Z0-9]*)\\}");

    /** The path of the statement in the JetJob. */
    final String field;

    private final List<String> tokens = new ArrayList<>();

    SqlText(String field, String text) {
        this.field = field;
        for (Matcher token = TOKEN.matcher(text); token.find(); ) tokens.add(token.group());
    }

    private static String escape(String value) {
        return value.replace("'", "''");
    }

    /** Fails unless the text is a single statement whose first words match the pattern. */
    void requireOne(String firstWords, String accepted) {
        List<String> code = new ArrayList<>();
        for (String token : tokens) {
            if (!IGNORED.matcher(token).matches()) code.add(token.toUpperCase(Locale.ROOT));
        }
        if (!Pattern.compile(firstWords + " ").matcher(String.join(" ", code)).lookingAt()) {
            String start = String.join(" ", code.subList(0, Math.min(2, code.size())));
            String found = code.isEmpty() ? "is empty" : "begins with " + start;
            throw new Failure(field + " " + found + ", but must begin with " + accepted + ".");
        }
        int semicolon = code.indexOf(";");
        if (semicolon >= 0 && semicolon < code.size() - 1) throw new Failure(field + " must be a single statement.");
    }

    /** Replaces the variables in string literals. The lookup returns null for a variable that is not defined. */
    String expand(UnaryOperator<String> lookup) {
        StringBuffer result = new StringBuffer();
        for (String token : tokens) {
            if (token.startsWith("'")) expandLiteral(token, lookup, result);
            else result.append(token);
        }
        return result.toString();
    }

    private void expandLiteral(String literal, UnaryOperator<String> lookup, StringBuffer result) {
        Matcher variable = VARIABLE.matcher(literal);
        while (variable.find()) {
            String value = lookup.apply(variable.group(1));
            if (value == null) {
                throw new Failure(field + " uses " + variable.group() + ", which spec.pod.env does not define.");
            }
            variable.appendReplacement(result, Matcher.quoteReplacement(escape(value)));
        }
        variable.appendTail(result);
    }
}
