package balances;

import org.postgresql.core.BaseConnection;
import org.postgresql.xa.PGXAConnection;
import org.postgresql.xa.PGXADataSource;

import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import java.sql.SQLException;
import java.util.Arrays;

/**
 * Rolls back the prepared transactions that earlier revisions of the job have left, which would otherwise keep their locks.
 *
 * <p>When a writer of the sink starts, it commits the transactions in its snapshot, and then rolls back every transaction ID that
 * it may have used. Those IDs begin with the job's ID, which changes with each revision. The rest identifies the job's name, the
 * stage and the writer, so this class extends each rollback to the IDs with the same rest.
 *
 * <p>Do not use it if jobs with the same name in two clusters write to the same database.
 */
final class RevisionAwareDataSource extends PGXADataSource {

    @Override
    public XAConnection getXAConnection(String user, String password) throws SQLException {
        return new PGXAConnection(getConnection(user, password).unwrap(BaseConnection.class)) {
            @Override
            public void rollback(Xid xid) throws XAException {
                try {
                    super.rollback(xid);
                } finally {
                    for (Xid prepared : recover(TMSTARTRSCAN)) {
                        if (equalExceptForJobId(prepared, xid)) {
                            super.rollback(prepared);
                        }
                    }
                }
            }
        };
    }

    private static boolean equalExceptForJobId(Xid first, Xid second) {
        byte[] a = first.getGlobalTransactionId();
        byte[] b = second.getGlobalTransactionId();
        return first.getFormatId() == second.getFormatId() && Arrays.equals(a, Long.BYTES, a.length, b, Long.BYTES, b.length);
    }
}
