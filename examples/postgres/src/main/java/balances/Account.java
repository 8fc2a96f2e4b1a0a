package balances;

import java.io.Serializable;

/** The state of one account. Later versions of the job read it from snapshots, so add fields but never rename one. */
final class Account implements Serializable {

    /** Without a fixed value, almost any edit of this class would make existing snapshots unreadable. */
    private static final long serialVersionUID = 1;

    private long lastNumber;
    private long balance;

    /** The balance of an account after the payment with this number. */
    record Balance(String account, long number, long amount) implements Serializable {
    }

    /**
     * Returns null for a payment that was already added, because the source can repeat rows after a restart.
     *
     * @throws IllegalStateException if payments are missing, because every later balance would be wrong
     */
    Balance add(String name, long number, long amount) {
        if (number <= lastNumber) {
            return null;
        }
        if (number != lastNumber + 1) {
            throw new IllegalStateException("payments are missing: expected number " + (lastNumber + 1) + " of account "
                    + name + ", but got " + number + "; rebuild the balances as the README describes");
        }
        lastNumber = number;
        balance += amount;
        return new Balance(name, number, balance);
    }
}
