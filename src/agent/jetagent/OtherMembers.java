package jetagent;

import com.hazelcast.spi.impl.AllowedDuringPassiveState;
import com.hazelcast.spi.impl.operationservice.ExceptionAction;
import com.hazelcast.spi.impl.operationservice.Operation;
import jetagent.common.Sigterm;
import jetagent.leaving.EarlyRestart;

/** What a member asks the other members. Agents of different versions exchange these classes by name, so the names must not change. */
public final class OtherMembers {
    private OtherMembers() {}

    public static final class HasSigterm extends Operation implements AllowedDuringPassiveState {
        @Override
        public Object getResponse() {
            return Sigterm.isReceived();
        }
    }

    /** Asks the master to restart the jobs without the caller, which has no more data. */
    public static final class MayShutDown extends Operation {
        @Override
        public Object getResponse() {
            return EarlyRestart.mayShutDown(getCallerUuid());
        }

        /** The engine would keep sending the request to a master that is gone. */
        @Override
        public ExceptionAction onInvocationException(Throwable failure) {
            return ExceptionAction.THROW_EXCEPTION;
        }
    }
}
