package jettls.member;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import jettls.Refusal;
import jettls.Refusal.Reason;
import jettls.member.WaitingRoom.Stage;

/**
 * All connections of the member. It limits those that have shown no certificate, and ends those that have lost their
 * admission. No connection is closed while its lock is held.
 */
final class Gates {
    static final int WAIT_SECONDS = 10;
    /** The default size of the engine's two buffers for a connection. */
    private static final int CONNECTION_BYTES = 256 * 1024;

    final MemberFiles files;
    final AuditLog audit;
    final ClientGate clientGate = new ClientGate();
    final boolean admitsLoopback = !"false".equals(System.getProperty("jetoperator.tls.plainLoopback"));

    private final Map<Stage, WaitingRoom> rooms = new EnumMap<>(Stage.class);
    private final Set<Gate> admitted = ConcurrentHashMap.newKeySet();
    /** The admitted connections that anyone on the network could have opened. */
    private final Set<Gate> anonymous = new HashSet<>();

    private final long maxAnonymous;
    private volatile Settings enforced;
    private volatile boolean isBehindProxy;

    Gates(MemberFiles files, AuditLog audit, long heapBytes) {
        this.files = files;
        this.audit = audit;
        maxAnonymous = heapBytes / 2 / CONNECTION_BYTES;
        enforced = files.settings();
        for (Stage stage : Stage.values()) {
            rooms.put(stage, new WaitingRoom(stage));
        }
    }

    /** Returns the settings against which all open connections have been checked. */
    Settings enforced() {
        return enforced;
    }

    /** The operator dials the pod's address. If it arrives like a port-forward, so does every stranger. */
    boolean isBehindProxy() {
        return isBehindProxy;
    }

    Set<Gate> admitted() {
        return Collections.unmodifiableSet(admitted);
    }

    void add(Gate gate) {
        Optional<Gate> displaced;
        synchronized (this) {
            displaced = rooms.get(gate.link.isDialed() ? Stage.DIALING : Stage.OPENING)
                    .enter(gate);
        }
        displaced.ifPresent(Gates::dropForOverload);
    }

    /** Does nothing unless the connection is still opening. */
    void advance(Gate gate, Stage next) {
        Optional<Gate> displaced;
        synchronized (this) {
            displaced = rooms.get(Stage.OPENING).gates.remove(gate)
                    ? rooms.get(next).enter(gate)
                    : Optional.empty();
        }
        displaced.ifPresent(Gates::dropForOverload);
    }

    private static void dropForOverload(Gate gate) {
        gate.drop(Reason.OVERLOAD, "too many connections wait for admission");
    }

    void check(Admission admission, Settings settings) throws Refusal {
        admission.check(settings);
        clientGate.check(admission, settings);
    }

    void admit(Gate gate) throws Refusal {
        boolean isAnonymous = gate.admission().isAnonymous() && !gate.link.isDialed();
        synchronized (this) {
            if (!stopWaiting(gate)) {
                throw new Refusal(
                        Reason.TIMEOUT, gate.admission().identity(), "the connection was closed before its admission");
            }
            if (isAnonymous && anonymous.size() >= maxAnonymous) {
                throw new Refusal(Reason.OVERLOAD, "", "the buffers of plain connections fill half of the heap");
            }
            if (isAnonymous) {
                anonymous.add(gate);
            }
            admitted.add(gate);
        }
        if (gate.admission().identity().equals(files.settings().operator)) {
            isBehindProxy = gate.looksLikePortForward();
        }
        audit.admitted(gate.link, gate.admission());
    }

    private boolean stopWaiting(Gate gate) {
        return rooms.values().stream().anyMatch(room -> room.gates.remove(gate));
    }

    synchronized void forget(Gate gate) {
        stopWaiting(gate);
        anonymous.remove(gate);
        admitted.remove(gate);
    }

    void dropOverdue(long nowNanos) {
        List<Gate> overdue = new ArrayList<>();
        synchronized (this) {
            rooms.values().forEach(room -> overdue.addAll(room.gates));
            overdue.removeIf(gate -> nowNanos - gate.openedNanos <= SECONDS.toNanos(WAIT_SECONDS));
            overdue.forEach(this::stopWaiting);
        }
        overdue.forEach(gate -> gate.drop(Reason.TIMEOUT, "no admission within " + WAIT_SECONDS + " s"));
    }

    /** Only one thread may call this. */
    void enforceSettings() {
        Settings settings = files.settings();
        clientGate.rememberMatch(settings);
        if (settings.equals(enforced)) {
            return;
        }
        for (Gate gate : admitted) {
            try {
                check(gate.admission(), settings);
            } catch (Refusal refusal) {
                gate.link.reset(refusal.getMessage());
                forget(gate);
                audit.ended(gate.link, refusal);
            }
        }
        enforced = settings;
    }
}
