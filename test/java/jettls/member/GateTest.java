package jettls.member;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.SECONDS;
import static jettls.TestCertificate.CLIENT;
import static jettls.TestCertificate.MEMBER;
import static jettls.member.MemberDirectory.AUTHORITY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.logging.ILogger;
import java.io.EOFException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import jetagent.common.Fields;
import jettls.Filter;
import jettls.Refusal;
import jettls.Refusal.Reason;
import jettls.TestCertificate;
import jettls.TlsStream;
import jettls.Trust.Side;
import jettls.Wire;
import jettls.member.WaitingRoom.Stage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GateTest {
    private static final String PROBE = "GET /hazelcast/health/ready HTTP/1.1\r\nHost: member\r\nAccept: */*\r\n\r\n";
    private static final String REPLACEMENT = "GET /hazelcast/health/ready HTTP/1.0\r\n\r\n";
    private static final String SHUTDOWN = "POST /hazelcast/rest/management/cluster/clusterShutdown HTTP/1.1\r\n\r\n";

    private static final String HELPER = "jet://shop/orders/helper";
    private static final String OPERATOR = "jet://shop/orders/operator";
    private static final UUID FIRST = new UUID(1, 1);
    private static final UUID SECOND = new UUID(2, 2);

    private static final int HEAP_BYTES = 64 << 20;

    private final List<String> log = new ArrayList<>();
    private MemberDirectory directory;
    private Gates gates;

    @BeforeEach
    void start(@TempDir Path path) throws Exception {
        directory = MemberDirectory.create(path);
        gates = new Gates(new MemberFiles(path), new AuditLog(log::add), HEAP_BYTES);
    }

    @ParameterizedTest
    @CsvSource({
        "Require, false, 10.0.0.2, 10.0.0.1, ''",
        "Require, true, 10.0.0.2, 10.0.0.1, CP2 POS",
        "Prefer, false, 10.0.0.2, 10.0.0.1, HZC",
        "Accept, true, 10.0.0.2, 10.0.0.1, HZC CP2 POS",
        "Require, false, 127.0.0.1, 127.0.0.1, CP2 POS",
        "Require, false, ::1, ::1, CP2 POS",
        "Require, false, 127.0.0.6, 10.0.0.1, ''",
        "Require, false, 127.0.0.6, 127.0.0.1, ''",
        "Require, false, 127.0.0.1, 10.0.0.1, ''"
    })
    void plainTextPassesOnlyWhereItIsAllowed(String mode, boolean plainClients, String from, String to, String expected)
            throws Exception {
        configure("mode=" + mode, "plainClients=" + plainClients);
        for (int seed = 0; seed < 20; seed++) {
            for (String protocol : List.of("HZC", "CP2", "POS")) {
                String passed = sendPlain(seed, new FakeLink(from, to), protocol + " and more");
                assertEquals(expected.contains(protocol) ? protocol + " and more" : "", passed, "seed " + seed);
            }
        }
    }

    @Test
    void aClosedGateRefusesAndEndsOnlyTheGatedCallers() throws Exception {
        String[] settings = {"clients=" + HELPER, "gated=plain " + CLIENT, "gate=Open"};
        configure(settings);
        List<FakeLink> links = Stream.of("10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5")
                .map(FakeLink::new)
                .toList();
        assertEquals("CP2", sendPlain(0, links.get(0), "CP2"));
        assertEquals("CP2", sendTls(0, links.get(1), AUTHORITY.issue(CLIENT), "CP2"));
        assertEquals("CP2", sendTls(0, links.get(2), AUTHORITY.issue(HELPER), "CP2"));
        assertEquals("HZC", sendTls(0, links.get(3), AUTHORITY.issue(MEMBER), "HZC"));

        settings[2] = "gate=Closed";
        configure(settings);
        assertClosed(2, links);
        assertFalse(admits(CLIENT));
        assertEquals("", sendPlain(0, new FakeLink("10.0.0.2"), "CP2"));
        assertEquals(2, gates.audit.refusals(Reason.CLOSED));
        assertTrue(admits(HELPER) && admits(MEMBER));
        assertEquals("CP2", sendPlain(0, new FakeLink("127.0.0.1", "127.0.0.1"), "CP2"));
        assertEquals(REPLACEMENT, sendPlain(0, new FakeLink("10.0.0.2"), PROBE));
        assertFalse(admits(CLIENT + "-unlisted"));
        assertEquals(1, gates.audit.refusals(Reason.UNKNOWN_IDENTITY));
    }

    @Test
    void onlyTheNamedClusterAdmitsGatedCallers() throws Exception {
        configure("gated=" + CLIENT, "gate=" + FIRST);
        assertFalse(admits(CLIENT));
        gates.clientGate.follow(() -> SECOND);
        assertFalse(admits(CLIENT));
        gates.clientGate.follow(() -> FIRST);
        assertTrue(admits(CLIENT));
        assertEquals("", sendPlain(0, new FakeLink("10.0.0.2"), "CP2"));
        assertEquals(1, gates.audit.refusals(Reason.PLAIN_TEXT));
    }

    @Test
    void aMemberOfTheNamedClusterStaysOpenThroughAMergeUntilAnotherIsNamed() throws Exception {
        gates.clientGate.follow(() -> FIRST);
        configure("gated=" + CLIENT, "gate=" + FIRST);
        gates.clientGate.follow(() -> null);
        FakeLink link = new FakeLink("10.0.0.2");
        assertEquals("CP2", sendTls(0, link, AUTHORITY.issue(CLIENT), "CP2"));
        gates.clientGate.follow(() -> SECOND);
        configure("gated=" + CLIENT, "gate=" + FIRST, "generation=2");
        configure("gated=" + CLIENT, "gate=" + SECOND);
        assertFalse(link.isClosed);
        configure("gated=" + CLIENT, "gate=" + UUID.randomUUID());
        assertTrue(link.isClosed);
    }

    @Test
    void aGateThatCannotBeReadKeepsThePreviousOne() throws Exception {
        configure("gated=" + CLIENT, "gate=Closed");
        configure("gated=" + CLIENT, "gate=null");
        assertFalse(admits(CLIENT));
        assertTrue(gates.files.problem().contains("Open, Closed or the ID of a cluster is accepted"));
    }

    private boolean admits(String identity) throws Exception {
        return sendTls(0, new FakeLink("10.0.0.2"), AUTHORITY.issue(identity), "CP2")
                .equals("CP2");
    }

    @Test
    void loopbackCanBeClosedToo() throws Exception {
        System.setProperty("jetoperator.tls.plainLoopback", "false");
        gates = new Gates(gates.files, gates.audit, HEAP_BYTES);
        System.clearProperty("jetoperator.tls.plainLoopback");
        assertEquals("", sendPlain(0, new FakeLink("127.0.0.1", "127.0.0.1"), SHUTDOWN));
        assertEquals(0, loopbackAfter(OPERATOR, "127.0.0.1"));
    }

    @Test
    void onlyTheOperatorsLatestConnectionRevealsAProxy() throws Exception {
        assertEquals(1, loopbackAfter(CLIENT, "127.0.0.1"));
        assertEquals(1, loopbackAfter(MEMBER, "127.0.0.1"));
        assertEquals(2, loopbackAfter(OPERATOR, "127.0.0.1"));
        assertEquals(2, loopbackAfter(CLIENT, "10.0.0.2"));
        assertEquals(1, loopbackAfter(OPERATOR, "127.0.0.6"));
    }

    private int loopbackAfter(String identity, String from) throws Exception {
        configure("clients=" + OPERATOR + " " + CLIENT);
        assertEquals("CP2", sendTls(0, new FakeLink(from, "127.0.0.1"), AUTHORITY.issue(identity), "CP2"));
        return TlsMetrics.loopback(gates);
    }

    @Test
    void theEngineGetsNoByteOfAStrangerHoweverAProbeIsChanged() throws Exception {
        for (int seed = 0; seed < 1_000; seed++) {
            Random random = new Random(seed * 7919L);
            StringBuilder request = new StringBuilder(PROBE + SHUTDOWN);
            for (int changes = random.nextInt(3); changes > 0; changes--) {
                int position = random.nextInt(PROBE.length());
                request.replace(position, position + random.nextInt(3), "" + "\r\n/ .\026x".charAt(random.nextInt(7)));
            }
            String passed = sendPlain(seed, new FakeLink("10.0.0.2"), request.toString());
            assertTrue(
                    REPLACEMENT.equals(passed)
                            || (passed.isEmpty() && !request.toString().startsWith(PROBE)),
                    "seed " + seed);
        }
    }

    @Test
    void aProbeIsNoClientButTheNextRequestOnItsConnectionIs() throws Exception {
        configure("plainClients=true");
        assertEquals(REPLACEMENT, sendPlain(0, new FakeLink("10.0.0.2"), PROBE));
        gates.dropOverdue(afterDeadline());
        assertEquals(List.of(), log);
        assertEquals(REPLACEMENT + SHUTDOWN, sendPlain(0, new FakeLink("10.0.0.2"), PROBE + SHUTDOWN));
        assertEquals(
                List.of("event=admitted role=client identity=\"\" direction=in address=10.0.0.2 transport=plain"), log);
    }

    @Test
    void onlyAMemberPassesOnTheMemberProtocolHoweverItsNameIsSplit() throws Exception {
        configure("mode=Accept", "plainClients=true");
        TestCertificate member = AUTHORITY.issue(MEMBER);
        TestCertificate client = AUTHORITY.issue(CLIENT);
        for (int seed = 0; seed < 20; seed++) {
            assertEquals("HZC data", sendTls(seed, new FakeLink("10.0.0.2"), member, "HZC data"));
            assertEquals("CP2 data", sendTls(seed, new FakeLink("10.0.0.2"), client, "CP2 data"));
            assertEquals("", sendTls(seed, new FakeLink("10.0.0.2"), client, "HZC data"));
        }
        assertEquals(20, gates.audit.refusals(Reason.MEMBER_PROTOCOL));
    }

    @Test
    void eachChangeEndsOnlyTheConnectionsThatItNoLongerAllows() throws Exception {
        configure("mode=Prefer", "plainClients=true");
        List<FakeLink> links = new ArrayList<>();
        for (int index = 0; index < 4; index++) {
            links.add(new FakeLink("10.0.0.2"));
        }
        sendPlain(0, links.get(0), "HZC");
        sendPlain(0, links.get(1), "CP2");
        sendTls(0, links.get(2), AUTHORITY.issue(CLIENT), "CP2");
        sendTls(0, links.get(3), AUTHORITY.issue(MEMBER), "HZC");
        directory.present(AUTHORITY.issue(MEMBER));
        configure("mode=Prefer", "plainClients=true", "generation=2");
        assertClosed(0, links);
        configure("plainClients=true");
        assertClosed(1, links);
        configure();
        assertClosed(2, links);
        configure("clients=");
        assertClosed(3, links);
        directory.trust(TestCertificate.authority());
        configure("clients=");
        assertClosed(4, links);
        assertTrue(gates.admitted().isEmpty());
    }

    @Test
    void aClientThatIsRemovedDuringItsHandshakeIsRefused() throws Exception {
        Wire wire = dialTls(new FakeLink("10.0.0.2"), AUTHORITY.issue(CLIENT));
        wire.dialing.send("CP2".getBytes(ISO_8859_1));
        wire.accepting.isSocketFull = true;
        wire.run();
        configure("clients=");
        wire.accepting.isSocketFull = false;
        wire.run();
        assertEquals(0, wire.accepting.received.size());
        assertEquals(1, gates.audit.refusals(Reason.UNKNOWN_IDENTITY));
    }

    @Test
    void aCrowdDisplacesOnlyItselfAndIsGoneAfterTheDeadline() throws Exception {
        FakeLink peer = new FakeLink("10.0.0.2");
        FakeLink dialed = new FakeLink("10.0.9.0");
        dialed.isDialed = true;
        List<FakeLink> links = new ArrayList<>(List.of(peer, dialed));
        for (int index = 0; index < 10_000; index++) {
            links.add(new FakeLink("10.0.9." + index % 20));
        }
        for (FakeLink link : links) {
            new Gate(link, gates, new Wire(0).accepting).open();
        }
        assertFalse(peer.isClosed || dialed.isClosed);
        assertEquals(
                Stage.OPENING.limit + 1,
                links.stream().filter(link -> !link.isClosed).count());
        gates.dropOverdue(afterDeadline());
        assertClosed(links.size(), links);
        assertEquals(links.size(), gates.audit.refusals(Reason.OVERLOAD) + gates.audit.refusals(Reason.TIMEOUT));
    }

    @Test
    void refusalsHaveABoundedLogAndCanNeitherForgeNorHideAnAdmission() throws Exception {
        for (int index = 0; index < 1_000; index++) {
            String identity = index / 2 + "\" x=\nevent=admitted ${jndi:" + "x".repeat(5_000);
            gates.audit.refused(new FakeLink("10.0.0.2"), new Refusal(Reason.UNTRUSTED, identity, identity));
        }
        assertEquals(AuditLog.MAX_LINES, log.size());
        assertTrue(log.stream().noneMatch(line -> line.contains("event=admitted")));
        assertTrue(log.stream().allMatch(line -> line.length() < 600 && line.matches("([^\"$\n]*\"){4}")));
        sendTls(0, new FakeLink("10.0.0.2"), AUTHORITY.issue(CLIENT), "CP2");
        assertTrue(log.getLast().startsWith("event=admitted role=client identity=\"" + CLIENT));
        gates.audit.summarize();
        assertTrue(log.get(log.size() - 2).endsWith(" repeats=1"));
        assertEquals("event=refused omitted=800", log.getLast());
    }

    @Test
    void idleConnectionsFromItsOwnAddressDoNotDisplaceAHandshake() throws Exception {
        Wire wire = dialTls(new FakeLink("127.0.0.6"), AUTHORITY.issue(MEMBER));
        wire.runAcceptingSteps(1);
        for (int index = 0; index < 2_000; index++) {
            accept(0, new FakeLink("127.0.0.6"));
        }
        assertEquals("HZC", send(wire, "HZC"));
    }

    @Test
    void aPeerWithTwoConnectionsIsNotTheBusiestAmongManyAddresses() throws Exception {
        FakeLink peer = new FakeLink("10.0.0.2");
        for (int index = 0; index < 700; index++) {
            accept(0, index == 600 || index == 601 ? peer : new FakeLink("10.1." + index / 200 + "." + index % 200));
        }
        assertFalse(peer.isClosed);
    }

    @Test
    void plainConnectionsAndOpenProbesAreLimitedAndKeepNoMemberOut() throws Exception {
        configure("plainClients=true");
        List<FakeLink> probes = new ArrayList<>();
        for (int index = 0; index < 300; index++) {
            sendPlain(index, new FakeLink("10.0.9.1"), "CP2");
            probes.add(new FakeLink("10.0.9.1"));
            assertEquals(REPLACEMENT, sendPlain(index, probes.getLast(), PROBE));
        }
        assertEquals(128, gates.admitted().size());
        assertClosed(probes.size() - Stage.PROBE.limit, probes);
        assertEquals("HZC", sendTls(0, new FakeLink("10.0.9.1"), AUTHORITY.issue(MEMBER), "HZC"));
        gates.admitted().forEach(gates::forget);
        assertEquals("CP2", sendPlain(0, new FakeLink("10.0.9.1"), "CP2"));
    }

    @Test
    void aProbeCannotTurnIntoAMember() throws Exception {
        configure("mode=Prefer");
        assertEquals(REPLACEMENT, sendPlain(0, new FakeLink("10.0.0.2"), PROBE + "HZC\r\n" + SHUTDOWN));
    }

    @Test
    void aRefusalIsLoggedAlthoughTheCallerLeavesAtOnce() throws Exception {
        Wire wire =
                dialTls(new FakeLink("10.0.0.2"), TestCertificate.authority().issue(CLIENT));
        wire.runAcceptingSteps(2);
        wire.accepting.filter.beforeFailure(new EOFException());
        assertEquals(1, gates.audit.refusals(Reason.UNTRUSTED));
    }

    @Test
    void aLaterFailureOfTlsIsNoRefusal() throws Exception {
        Wire wire = dialTls(new FakeLink("10.0.0.2"), AUTHORITY.issue(CLIENT));
        send(wire, "CP2");
        wire.accepting.filter.beforeFailure(new SSLException("Tag mismatch"));
        assertTrue(log.getLast().startsWith("event=ended reason=Handshake identity=\"" + CLIENT));
        assertEquals(0, gates.audit.refusals(Reason.HANDSHAKE));
    }

    @Test
    void aDialSendsNothingToAMemberWhoseCaIsRemovedMeanwhile() throws Exception {
        FakeLink link = new FakeLink("10.0.0.2");
        link.isDialed = true;
        Wire wire = new Wire(0);
        Gate gate = new Gate(link, gates, wire.dialing);
        gate.open();
        TlsStream stream = (TlsStream) Fields.field(gate, "tls");
        wire.dialing.filter = gate;
        wire.dialing.isReaderLate = () -> stream.peer() != null;
        wire.accepting.filter = new TlsStream(gates.files.credentials(), Side.DIALING, wire.accepting);
        directory.trust(TestCertificate.authority());
        configure();
        assertEquals("", send(wire, "HZC"));
        wire.dialing.isReaderLate = () -> false;
        assertEquals("", send(wire, ""));
        assertEquals(1, gates.audit.refusals(Reason.UNTRUSTED));
    }

    @Test
    void settingsAreStillAppliedAfterTheLoggerHasFailed() throws Exception {
        ILogger broken = (ILogger) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ILogger.class}, (proxy, method, arguments) -> {
                    throw new OutOfMemoryError();
                });
        Upkeep upkeep = new Upkeep(gates, broken);
        upkeep.tick();
        directory.configure("generation=2");
        upkeep.tick();
        assertEquals(2, gates.enforced().generation);
    }

    private Wire dialTls(FakeLink link, TestCertificate certificate) throws Exception {
        Wire wire = accept(0, link);
        wire.dialing.filter = new TlsStream(certificate.trusting(AUTHORITY), Side.ACCEPTING, wire.dialing);
        return wire;
    }

    private static long afterDeadline() {
        return System.nanoTime() + SECONDS.toNanos(Gates.WAIT_SECONDS + 1);
    }

    private static void assertClosed(int count, List<FakeLink> links) {
        for (int index = 0; index < links.size(); index++) {
            assertEquals(index < count, links.get(index).isClosed, "connection " + index);
        }
    }

    private void configure(String... lines) throws Exception {
        directory.configure(lines);
        gates.files.reload();
        gates.enforceSettings();
    }

    private Wire accept(int seed, FakeLink link) throws Exception {
        Wire wire = new Wire(seed);
        Gate gate = new Gate(link, gates, wire.accepting);
        gate.open();
        wire.accepting.filter = gate;
        return wire;
    }

    /** Returns what the engine gets. */
    private String sendPlain(int seed, FakeLink link, String text) throws Exception {
        Wire wire = accept(seed, link);
        wire.dialing.filter = new Plain();
        return send(wire, text);
    }

    private String sendTls(int seed, FakeLink link, TestCertificate certificate, String text) throws Exception {
        Wire wire = accept(seed, link);
        wire.dialing.filter = new TlsStream(certificate.trusting(AUTHORITY), Side.ACCEPTING, wire.dialing);
        return send(wire, text);
    }

    private static String send(Wire wire, String text) {
        wire.dialing.send(text.getBytes(ISO_8859_1));
        wire.run();
        return wire.accepting.received.toString(ISO_8859_1);
    }

    private static final class Plain implements Filter {
        @Override
        public HandlerStatus read(ByteBuffer src, ByteBuffer dst) {
            return Filter.copy(src, dst);
        }

        @Override
        public HandlerStatus write(ByteBuffer src, ByteBuffer dst) {
            return Filter.copy(src, dst);
        }

        @Override
        public int bufferLimit() {
            return SMALL_BUFFER_BYTES;
        }
    }
}
