package shop;

import java.io.Serializable;

/** A value class of an application. */
public final class Order implements Serializable {
    private static final long serialVersionUID = 1;

    public final int amount;

    public Order(int amount) {
        this.amount = amount;
    }
}
