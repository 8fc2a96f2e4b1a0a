package jettls.member;

import java.util.Map;
import java.util.TreeMap;
import jetagent.engine.MemberMetrics;
import jetagent.engine.MemberMetrics.Unit;
import jettls.Refusal.Reason;

/** The operator takes the next step of a change only when every member reports the previous one here. */
final class TlsMetrics {
    private static final int MAX_ADDRESSES = 20;

    private TlsMetrics() {}

    static void provide(Gates gates, MemberMetrics root) {
        MemberMetrics own = root.withPrefix("jetOperator");
        Settings settings = gates.enforced();
        own.publish("tlsMode", Unit.ENUM, settings.mode.metric);
        own.publish("tlsGeneration", Unit.COUNT, settings.generation);
        own.publish("tlsCertificateExpiry", Unit.MS, gates.files.expiry().toEpochMilli());
        own.publish("tlsFilesRejected", Unit.BOOLEAN, gates.files.problem().isEmpty() ? 0 : 1);
        UserCertificate user = gates.files.user();
        own.publish("tlsSecretExpiry", Unit.MS, user.expiry.toEpochMilli());
        own.publish("tlsSecretProblem", Unit.ENUM, user.problem.metric);
        own.publish("tlsLoopback", Unit.ENUM, loopback(gates));
        own.publish("tlsAdmissions", Unit.COUNT, gates.audit.admissions());
        for (Reason reason : Reason.values()) {
            own.withDiscriminator("reason", reason.label)
                    .publish("tlsRefusals", Unit.COUNT, gates.audit.refusals(reason));
        }
        providePlainConnections(gates, own);
    }

    /** The other side is src/hazelcast/agent/tls-report.ts, which relies on the numbers. */
    static int loopback(Gates gates) {
        if (!gates.admitsLoopback) {
            return 0;
        }
        return gates.isBehindProxy() ? 2 : 1;
    }

    private static void providePlainConnections(Gates gates, MemberMetrics own) {
        long members = 0;
        long clients = 0;
        Map<String, Long> clientsByAddress = new TreeMap<>();
        for (Gate gate : gates.admitted()) {
            if (gate.admission().equals(Admission.PLAIN_MEMBER)) {
                members++;
            } else if (gate.admission().equals(Admission.PLAIN_CLIENT)) {
                clients++;
                clientsByAddress.merge(gate.link.remoteAddress().getHostAddress(), 1L, Long::sum);
            }
        }
        own.publish("tlsPlainMembers", Unit.COUNT, members);
        own.publish("tlsPlainClients", Unit.COUNT, clients);
        clientsByAddress.entrySet().stream()
                .limit(MAX_ADDRESSES)
                .forEach(each -> own.withDiscriminator("address", each.getKey())
                        .publish("tlsPlainClient", Unit.COUNT, each.getValue()));
    }
}
