package jettls;

import static jettls.TestCertificate.CLIENT;
import static jettls.TestCertificate.MEMBER;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.hazelcast.internal.networking.HandlerStatus;
import java.io.EOFException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import jetagent.common.Fields;
import jettls.Trust.Side;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TlsStreamTest {
    private static final TestCertificate AUTHORITY = TestCertificate.authority();
    private static final TestCertificate MEMBER_CERTIFICATE = AUTHORITY.issue(MEMBER);
    private static final TestCertificate CLIENT_CERTIFICATE = AUTHORITY.issue(CLIENT);

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void bytesArriveUnchangedHoweverTheStreamIsSplitAndDelayed(String protocol) throws Exception {
        for (int seed = 0; seed < 25; seed++) {
            Wire wire = connect(seed, protocol, CLIENT_CERTIFICATE, MEMBER_CERTIFICATE);
            byte[] request = send(wire.dialing, seed, 50_000);
            byte[] response = send(wire.accepting, ~seed, 50_000);
            wire.run();
            assertArrayEquals(request, wire.accepting.received.toByteArray(), "seed " + seed);
            assertArrayEquals(response, wire.dialing.received.toByteArray(), "seed " + seed);
            assertEquals(CLIENT, stream(wire.accepting).peer().identity);
            assertEquals(protocol, stream(wire.accepting).protocol());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void aChangedOrMissingByteNeverYieldsWrongData(String protocol) throws Exception {
        int failures = 0;
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed * 7919L);
            Wire wire = connect(seed, protocol, CLIENT_CERTIFICATE, MEMBER_CERTIFICATE);
            Wire.End sender = random.nextBoolean() ? wire.dialing : wire.accepting;
            Wire.End receiver = sender.equals(wire.dialing) ? wire.accepting : wire.dialing;
            // The first kilobyte is the handshake.
            AtomicInteger position = new AtomicInteger(random.nextInt(random.nextBoolean() ? 1_500 : 20_000));
            int mask = random.nextInt(4) == 0 ? -1 : 1 + random.nextInt(255);
            sender.tamper = value -> position.getAndDecrement() == 0 ? value ^ mask : value;
            byte[] sent = send(sender, seed, 40_000);
            wire.run();
            byte[] received = receiver.received.toByteArray();
            assertArrayEquals(Arrays.copyOf(sent, received.length), received, "seed " + seed);
            failures += receiver.error instanceof SSLException || sender.error instanceof SSLException ? 1 : 0;
        }
        // TLS ignores a few bytes of its headers, and waits for the rest of a record that seems longer.
        assertTrue(failures > 80, failures + " failures");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void membersPresentTheUsersCertificateOnBothSides(String protocol) throws Exception {
        TestCertificate company = TestCertificate.authority();
        TestCertificate user = company.request(MEMBER).key("RSA", 2048).sign();
        OwnCertificate issued = MEMBER_CERTIFICATE.trusting(AUTHORITY).own;
        Credentials both = new Credentials(issued, user.trusting(company).own, company.trust());
        ((SSLParameters) Fields.field(both, "parameters")).setProtocols(new String[] {protocol});
        Wire wire = new Wire(0);
        wire.dialing.filter = new TlsStream(both, Side.ACCEPTING, wire.dialing);
        wire.accepting.filter = new TlsStream(both, Side.DIALING, wire.accepting);
        wire.run();
        assertEquals(MEMBER, stream(wire.accepting).peer().identity);
        assertEquals(MEMBER, stream(wire.dialing).peer().identity);
    }

    @Test
    void keyUpdatesInBothDirectionsDisturbNoData() throws Exception {
        for (int seed = 0; seed < 10; seed++) {
            Wire wire = established(seed, "TLSv1.3");
            byte[] request = send(wire.dialing, seed, 100_000);
            byte[] response = send(wire.accepting, ~seed, 100_000);
            for (int update = 0; update < 10; update++) {
                for (int step = 0; step < 30; step++) {
                    wire.step();
                }
                beginHandshake(update % 2 == 0 ? wire.dialing : wire.accepting);
            }
            wire.run();
            assertArrayEquals(request, wire.accepting.received.toByteArray(), "seed " + seed);
            assertArrayEquals(response, wire.dialing.received.toByteArray(), "seed " + seed);
        }
    }

    @Test
    void aPeerThatRequestsKeyUpdatesWithoutReadingIsDisconnected() throws Exception {
        Wire wire = established(0, "TLSv1.3");
        wire.accepting.isSocketFull = true;
        send(wire.accepting, 0, 100_000);
        wire.run();
        for (int update = 0; update < 20_000 && wire.accepting.error == null; update++) {
            beginHandshake(wire.dialing);
            wire.run();
        }
        assertTrue(String.valueOf(wire.accepting.error).contains("does not read"), () -> "" + wire.accepting.error);
    }

    @Test
    void aBurstOfKeyUpdatesIsAnsweredLater() throws Exception {
        Wire wire = established(0, "TLSv1.3");
        wire.accepting.isSocketFull = true;
        byte[] response = send(wire.accepting, 0, 300_000);
        for (int update = 0; update < 5_000; update++) {
            beginHandshake(wire.dialing);
            wire.run();
        }
        wire.accepting.isSocketFull = false;
        wire.run();
        assertArrayEquals(response, wire.dialing.received.toByteArray());
    }

    @Test
    void aJvmThatAcceptsLargeFragmentsStillSends() throws Exception {
        System.setProperty("jsse.SSLEngine.acceptLargeFragments", "true");
        try {
            Wire wire = established(0, "TLSv1.3");
            assertTrue(engine(wire.dialing).getSession().getPacketBufferSize() > TlsStream.RECORD_BYTES);
            byte[] request = send(wire.dialing, 0, 300_000);
            wire.run();
            assertArrayEquals(request, wire.accepting.received.toByteArray());
        } finally {
            System.clearProperty("jsse.SSLEngine.acceptLargeFragments");
        }
    }

    @ParameterizedTest
    @CsvSource({"x25519, true", "secp256r1, true", "ffdhe2048, false", "x448, false"})
    void onlyCheapKeyExchangesAreAccepted(String group, boolean isAccepted) throws Exception {
        Credentials client = CLIENT_CERTIFICATE.trusting(AUTHORITY);
        SSLParameters parameters = (SSLParameters) Fields.field(client, "parameters");
        parameters.setAlgorithmConstraints(null);
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setNamedGroups(new String[] {group});
        Wire wire = connect(0, "TLSv1.3", CLIENT_CERTIFICATE, MEMBER_CERTIFICATE);
        wire.dialing.filter = new TlsStream(client, Side.ACCEPTING, wire.dialing);
        wire.run();
        assertEquals(isAccepted, stream(wire.accepting).peer() != null);
    }

    @Test
    void aServersNameCannotForgeALineInTheLog() throws Exception {
        TestCertificate server = TestCertificate.authority()
                .request(null)
                .named("x\nevent=admitted ${env}")
                .sign();
        Wire wire = connect(0, "TLSv1.3", CLIENT_CERTIFICATE, server);
        wire.run();
        assertTrue(wire.dialing.error.getMessage().contains("admitted"), wire.dialing.error.getMessage());
        for (Throwable each = wire.dialing.error; each != null; each = each.getCause()) {
            assertFalse(each.getMessage().matches("(?s).*[\n=$].*"), each.getMessage());
        }
    }

    @Test
    void renegotiationIsRefused() throws Exception {
        Wire wire = established(0, "TLSv1.2");
        SSLEngine engine = engine(wire.dialing);
        engine.beginHandshake();
        wire.dialing.filter = new RawWriter(engine);
        wire.dialing.wakeWriter();
        wire.run();
        assertEquals("renegotiation is not accepted", wire.accepting.error.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void dataBeforeAnOrderlyCloseIsDelivered(String protocol) throws Exception {
        for (int seed = 0; seed < 10; seed++) {
            Wire wire = established(seed, protocol);
            wire.dialing.isSocketFull = true;
            byte[] last = send(wire.dialing, seed, 1);
            wire.run();
            engine(wire.dialing).closeOutbound();
            wire.dialing.filter = new RawWriter(engine(wire.dialing));
            wire.dialing.isSocketFull = false;
            wire.dialing.wakeWriter();
            wire.run();
            assertArrayEquals(last, wire.accepting.received.toByteArray());
            assertInstanceOf(EOFException.class, wire.accepting.error);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void aRefusedClientGetsAnAlertAndNoData(String protocol) throws Exception {
        for (int seed = 0; seed < 10; seed++) {
            Wire wire = connect(seed, protocol, TestCertificate.authority().issue(CLIENT), MEMBER_CERTIFICATE);
            send(wire.dialing, seed, 100);
            send(wire.accepting, seed, 100);
            wire.run();
            assertEquals(0, wire.accepting.received.size() + wire.dialing.received.size());
            assertEquals(
                    Refusal.Reason.UNTRUSTED,
                    Refusal.causing(wire.accepting.error).orElseThrow().reason);
            assertTrue(
                    String.valueOf(wire.dialing.error).contains("Received fatal alert"),
                    "seed " + seed + wire.dialing.error);
        }
    }

    @Test
    void aClientSendsNothingToAServerThatIsNoMember() throws Exception {
        Wire wire = connect(0, "TLSv1.3", CLIENT_CERTIFICATE, CLIENT_CERTIFICATE);
        send(wire.dialing, 0, 100);
        wire.run();
        assertEquals(
                Refusal.Reason.UNKNOWN_IDENTITY,
                Refusal.causing(wire.dialing.error).orElseThrow().reason);
        assertEquals(0, wire.accepting.received.size());
        assertNull(stream(wire.accepting).peer());
    }

    private static Wire connect(int seed, String protocol, TestCertificate client, TestCertificate server)
            throws Exception {
        Wire wire = new Wire(seed);
        Credentials dialing = client.trusting(AUTHORITY);
        ((SSLParameters) Fields.field(dialing, "parameters")).setProtocols(new String[] {protocol});
        wire.dialing.filter = new TlsStream(dialing, Side.ACCEPTING, wire.dialing);
        wire.accepting.filter = new TlsStream(server.trusting(AUTHORITY), Side.DIALING, wire.accepting);
        return wire;
    }

    private static Wire established(int seed, String protocol) throws Exception {
        Wire wire = connect(seed, protocol, CLIENT_CERTIFICATE, MEMBER_CERTIFICATE);
        wire.run();
        assertNotNull(stream(wire.accepting).peer());
        return wire;
    }

    private static byte[] send(Wire.End end, int seed, int length) {
        byte[] data = new byte[length];
        new Random(seed).nextBytes(data);
        end.send(data);
        return data;
    }

    /** With TLS 1.3, this requests a key update, as the JDK does by itself after 137 GB. */
    private static void beginHandshake(Wire.End end) throws Exception {
        engine(end).beginHandshake();
        end.wakeWriter();
    }

    private static TlsStream stream(Wire.End end) {
        return (TlsStream) end.filter;
    }

    private static SSLEngine engine(Wire.End end) throws ReflectiveOperationException {
        return (SSLEngine) Fields.field(end.filter, "engine");
    }

    /** Sends messages that a TlsStream would not, and ignores the answers. */
    private record RawWriter(SSLEngine engine) implements Filter {
        @Override
        public HandlerStatus read(ByteBuffer src, ByteBuffer dst) {
            src.position(src.limit());
            return HandlerStatus.CLEAN;
        }

        @Override
        public HandlerStatus write(ByteBuffer src, ByteBuffer dst) throws SSLException {
            return engine.wrap(src, dst).getStatus() == Status.BUFFER_OVERFLOW
                    ? HandlerStatus.DIRTY
                    : HandlerStatus.CLEAN;
        }

        @Override
        public int bufferLimit() {
            return TlsStream.RECORD_BYTES;
        }
    }
}
