package jettls.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.security.cert.CertificateException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import jettls.Trust;

/** Whom a member admits, according to tls.properties and ca.crt. A running member ignores keys of newer operators. */
final class Settings {
    /** How members connect to each other. Neighboring modes work together, so a cluster can change without a stop. */
    enum Mode {
        /** Dials in plain text, and accepts both. */
        ACCEPT(1),
        /** Dials with TLS, and accepts both. */
        PREFER(2),
        REQUIRE(3);

        final int metric;

        Mode(int metric) {
            this.metric = metric;
        }
    }

    static final String OPEN = "Open";
    static final String CLOSED = "Closed";
    /** Stands for all clients without TLS among the gated callers. */
    static final String PLAIN = "plain";

    final long generation;
    final Mode mode;
    final boolean admitsPlainClients;
    final Trust trust;
    /** The operator's URI, which differs from the members' only in its last segment. */
    final String operator;
    /** OPEN, CLOSED, or the ID of the only cluster that admits the gated callers. */
    final String gate;
    /** These are allowed even if the other keys leave them out. That is how a closed gate holds for older agents too. */
    final Set<String> gated;

    Settings(byte[] propertiesFile, byte[] caFile) throws IOException, CertificateException {
        Properties file = new Properties();
        file.load(new StringReader(new String(propertiesFile, UTF_8)));
        file.putIfAbsent("plainClients", "false");
        generation = Long.parseLong(read(file, "generation", "[0-9]{1,16}", "a whole number"));
        mode = Mode.valueOf(read(file, "mode", "Accept|Prefer|Require", "Accept, Prefer or Require")
                .toUpperCase(Locale.ROOT));
        file.putIfAbsent("gate", OPEN);
        gate = read(file, "gate", "Open|Closed|[0-9a-f-]{36}", "Open, Closed or the ID of a cluster");
        gated = readWords(file, "gated");
        admitsPlainClients = Boolean.parseBoolean(read(file, "plainClients", "true|false", "true or false"))
                || gated.contains(PLAIN);
        String member = read(file, "member", "\\S+:\\S+", "one URI");
        operator = member.substring(0, member.lastIndexOf('/') + 1) + "operator";
        Set<String> clients = readWords(file, "clients");
        gated.stream().filter(caller -> !caller.equals(PLAIN)).forEach(clients::add);
        trust = new Trust(caFile, member, clients);
    }

    private static Set<String> readWords(Properties file, String key) {
        return new HashSet<>(Arrays.asList(file.getProperty(key, "").trim().split("\\s+")));
    }

    private static String read(Properties file, String key, String pattern, String accepted) throws IOException {
        String value = file.getProperty(key, "").trim();
        if (!value.matches(pattern)) {
            throw new IOException(key + " in tls.properties is \"" + value + "\"; " + accepted + " is accepted");
        }
        return value;
    }
}
