package jettls.member;

import static com.hazelcast.internal.networking.HandlerStatus.BLOCKED;
import static com.hazelcast.internal.networking.HandlerStatus.CLEAN;
import static com.hazelcast.internal.networking.HandlerStatus.DIRTY;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.nio.Protocols;
import java.io.EOFException;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import jettls.Filter;
import jettls.Refusal;
import jettls.Refusal.Reason;
import jettls.TlsStream;
import jettls.Trust.Side;
import jettls.member.WaitingRoom.Stage;

/** Keeps the bytes of one connection from the engine until the connection is admitted. */
final class Gate implements Filter {
    /** No protocol of the engine starts with this byte. */
    private static final byte TLS_HANDSHAKE = 22;

    private static final ByteBuffer MEMBER_PROTOCOL = ByteBuffer.wrap(Protocols.CLUSTER.getBytes(ISO_8859_1));

    final Link link;
    final long openedNanos = System.nanoTime();

    private final Gates gates;
    private final TlsStream.Scheduler scheduler;
    private final AtomicBoolean isEnded = new AtomicBoolean();
    private final HealthRequest health = new HealthRequest();
    /** The engine chooses the protocol by the first three bytes. */
    private final ByteBuffer protocol = ByteBuffer.allocate(Protocols.PROTOCOL_LENGTH);

    private boolean isProtocolAllowed;
    private volatile boolean isProbe;
    private volatile TlsStream tls;
    private volatile Admission admission;
    /** Becomes true after the last check of the admission. */
    private volatile boolean isOpen;

    Gate(Link link, Gates gates, TlsStream.Scheduler scheduler) {
        this.link = link;
        this.gates = gates;
        this.scheduler = scheduler;
    }

    /** Must precede the first read and the first write. */
    void open() throws IOException {
        gates.add(this);
        if (!link.isDialed()) {
            return;
        }
        if (gates.files.settings().mode == Settings.Mode.ACCEPT) {
            admit(Admission.PLAIN_MEMBER);
        } else {
            tls = new TlsStream(gates.files.credentials(), Side.ACCEPTING, scheduler);
        }
    }

    /** Returns null until the connection is admitted. */
    Admission admission() {
        return admission;
    }

    @Override
    public HandlerStatus read(ByteBuffer src, ByteBuffer dst) throws IOException {
        if (isEnded.get()) {
            throw new EOFException("The connection was refused");
        }
        boolean isUndecided = tls == null && admission == null && !isProbe;
        if (isUndecided && src.hasRemaining() && src.get(src.position()) == TLS_HANDSHAKE) {
            tls = new TlsStream(gates.files.credentials(), Side.DIALING, scheduler);
        }
        return tls == null ? readPlain(src, dst) : readTls(src, dst);
    }

    private HandlerStatus readPlain(ByteBuffer src, ByteBuffer dst) throws Refusal {
        if (admission == null) {
            boolean isPastProbe = health.consume(src);
            isProbe = health.isRecognized();
            if (isProbe) {
                gates.advance(this, Stage.PROBE);
            }
            if (Filter.copy(health.replacement, dst) == DIRTY) {
                return DIRTY;
            }
            if (!isPastProbe || src.remaining() < Protocols.PROTOCOL_LENGTH) {
                return CLEAN;
            }
            isProbe = false;
            admit(plainAdmission(src));
        }
        return Filter.copy(src, dst);
    }

    private Admission plainAdmission(ByteBuffer start) {
        // After a probe, the engine takes everything for REST.
        if (isMemberProtocol(start) && !health.isRecognized()) {
            return Admission.PLAIN_MEMBER;
        }
        return looksLikePortForward() && gates.admitsLoopback ? Admission.LOOPBACK : Admission.PLAIN_CLIENT;
    }

    boolean looksLikePortForward() {
        return isLocalhost(link.remoteAddress()) && isLocalhost(link.localAddress());
    }

    /** A mesh's proxy forwards strangers from other addresses of the loopback range, such as 127.0.0.6. */
    private static boolean isLocalhost(InetAddress address) {
        return address instanceof Inet6Address
                ? address.isLoopbackAddress()
                : address.getHostAddress().equals("127.0.0.1");
    }

    private static boolean isMemberProtocol(ByteBuffer start) {
        return start.slice().limit(Protocols.PROTOCOL_LENGTH).equals(MEMBER_PROTOCOL);
    }

    private HandlerStatus readTls(ByteBuffer src, ByteBuffer dst) throws IOException {
        if (!isProtocolAllowed) {
            HandlerStatus status = tls.read(src, protocol);
            if (status == BLOCKED) {
                gates.advance(this, Stage.HANDSHAKE);
            }
            if (admission == null && tls.peer() != null) {
                admit(Admission.byCertificate(tls.peer(), tls.protocol()));
            }
            if (protocol.hasRemaining()) {
                return status;
            }
            protocol.flip();
            if (isMemberProtocol(protocol) && !admission.isMember) {
                throw new Refusal(
                        Reason.MEMBER_PROTOCOL, admission.identity(), "only members may use the member protocol");
            }
            isProtocolAllowed = true;
        }
        return Filter.copy(protocol, dst) == DIRTY ? DIRTY : tls.read(src, dst);
    }

    private void admit(Admission granted) throws Refusal {
        Settings checked = gates.files.settings();
        gates.check(granted, checked);
        admission = granted;
        gates.admit(this);
        // A review that began meanwhile may have missed this connection.
        if (!checked.equals(gates.files.settings())) {
            gates.check(granted, gates.files.settings());
        }
        isOpen = true;
        scheduler.wakeWriter();
    }

    @Override
    public HandlerStatus write(ByteBuffer src, ByteBuffer dst) throws IOException {
        if (tls == null) {
            return Filter.copy(src, dst);
        }
        if (isOpen) {
            return tls.write(src, dst);
        }
        return tls.write(ByteBuffer.allocate(0), dst) == DIRTY ? DIRTY : BLOCKED;
    }

    @Override
    public int bufferLimit() {
        return tls == null ? SMALL_BUFFER_BYTES : tls.bufferLimit();
    }

    @Override
    public boolean isTransparent() {
        return isOpen && tls == null;
    }

    /** The engine itself closes and logs what fails after an admission, and the connections that it has dialed. */
    @Override
    public void beforeFailure(Throwable error) {
        Optional<Refusal> refusal =
                Refusal.causing(handshakeFailure().map(Throwable.class::cast).orElse(error));
        if (refusal.isPresent() && isEnded.compareAndSet(false, true)) {
            gates.forget(this);
            if (isOpen && refusal.get().reason == Reason.HANDSHAKE) {
                gates.audit.ended(
                        link,
                        new Refusal(
                                Reason.HANDSHAKE,
                                admission.identity(),
                                refusal.get().getMessage()));
            } else {
                gates.audit.refused(link, refusal.get());
            }
        }
        if (!link.isDialed() && (admission == null || refusal.isPresent())) {
            link.closeQuietly(error.toString());
        }
    }

    /** Ends a connection that still waits. A probe that stays open after its answer is no refusal. */
    void drop(Reason reason, String message) {
        if (isEnded.compareAndSet(false, true) && !isProbe) {
            gates.audit.refused(
                    link,
                    handshakeFailure().flatMap(Refusal::causing).orElseGet(() -> new Refusal(reason, "", message)));
        }
        link.closeQuietly(message);
    }

    private Optional<IOException> handshakeFailure() {
        return Optional.ofNullable(tls).map(TlsStream::failure);
    }
}
