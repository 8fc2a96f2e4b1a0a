package jetagent;

import com.hazelcast.spi.impl.AllowedDuringPassiveState;
import com.hazelcast.spi.impl.operationservice.Operation;
import jetagent.common.Sigterm;

/** What a member asks the other members. */
public final class OtherMembers {
    private OtherMembers() {}

    /** Members of different operator versions exchange this class by its name, so the name must not change. */
    public static final class HasSigterm extends Operation implements AllowedDuringPassiveState {
        @Override
        public Object getResponse() {
            return Sigterm.isReceived();
        }
    }
}
