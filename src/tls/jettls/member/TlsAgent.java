package jettls.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.logging.LoggingService;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.lang.instrument.Instrumentation;
import java.net.Socket;
import java.net.URL;
import java.nio.file.Paths;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import jetagent.engine.MemberInternals;
import jetagent.engine.MemberMetrics;
import jetagent.engine.Transport;
import jetagent.patching.ClassPatch;

/**
 * Gives a member mutual TLS. Unlike the duties of the main agent, which must be loaded first, this has no switch and no list
 * of engines: whatever prevents it ends the JVM before the member opens its port.
 */
public final class TlsAgent {
    private static final String EXTENSION = "com.hazelcast.instance.impl.DefaultNodeExtension";
    /** Any other extension, such as that of the Enterprise Edition, may set up connections without the patched class. */
    private static final List<String> KNOWN_EXTENSIONS =
            Arrays.asList(EXTENSION, "com.hazelcast.jet.impl.JetNodeExtension");

    private static MemberFiles files;
    private static volatile Gates gates;

    private TlsAgent() {}

    /** The argument is the directory of tls.crt, tls.key, ca.crt and tls.properties. */
    public static void premain(String directory, Instrumentation instrumentation) {
        try {
            if (directory == null) {
                throw exit("the agent's argument is missing; the directory of tls.properties is needed");
            }
            requireKnownExtensions();
            files = new MemberFiles(Paths.get(directory));
            ClassPatch.apply(
                    instrumentation,
                    EXTENSION,
                    "com.hazelcast.internal.server.tcp.ChannelInitializerFunction",
                    "jettls.member.MemberChannels");
            TlsTransport.install();
        } catch (IOException
                | GeneralSecurityException
                | ClassNotFoundException
                | RuntimeException
                | LinkageError failure) {
            throw exit(failure.toString());
        }
    }

    private static void requireKnownExtensions() throws IOException {
        String service = "META-INF/services/com.hazelcast.instance.impl.NodeExtension";
        for (URL file : Collections.list(ClassLoader.getSystemResources(service))) {
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(file.openStream(), UTF_8))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    String name = line.replaceFirst("#.*", "").trim();
                    if (!name.isEmpty() && !KNOWN_EXTENSIONS.contains(name)) {
                        throw exit("the class path has the extension " + name
                                + "; only the open-source engine is supported");
                    }
                }
            }
        }
    }

    /** An exception from premain would abort the JVM with a core dump. The result only lets callers write "throw". */
    static Error exit(String reason) {
        System.err.println("TLS cannot start: " + reason);
        Runtime.getRuntime().halt(1);
        return new AssertionError(reason);
    }

    /** The engine's logging must not be used before the member has configured it. */
    static synchronized Gates start(LoggingService logging) {
        if (gates == null) {
            gates = new Gates(
                    files,
                    new AuditLog(logging.getLogger("jetoperator.audit")::info),
                    Runtime.getRuntime().maxMemory());
            Thread upkeep = new Thread(new Upkeep(gates, logging.getLogger(TlsAgent.class)), "jet-operator-tls");
            upkeep.setDaemon(true);
            upkeep.start();
        }
        return gates;
    }

    private static final class TlsTransport extends Transport {
        /** This is not part of premain, because the JVM would fail to verify that method without the main agent. */
        static void install() {
            Transport.use(new TlsTransport());
        }

        @Override
        protected InputStream greet(Socket socket, byte[] greeting) throws IOException {
            return files.settings().mode == Settings.Mode.ACCEPT
                    ? super.greet(socket, greeting)
                    : BlockingGreeting.exchange(socket, files.credentials(), greeting);
        }

        @Override
        public void register(HazelcastInstance member) {
            if (gates == null) {
                throw exit("the engine has started without the patched class");
            }
            gates.clientGate.follow(MemberInternals.engineOf(member).getClusterService()::getClusterId);
            MemberMetrics.register(member, root -> TlsMetrics.provide(gates, root));
        }
    }
}
