package restarts;

import java.io.Serializable;

final class Event implements Serializable {
    private static final long serialVersionUID = 1;

    final long id;
    final int key;
    final long time;
    final long value;

    Event(long id, int key, long time, long value) {
        this.id = id;
        this.key = key;
        this.time = time;
        this.value = value;
    }

    Event withValue(long newValue) {
        return new Event(id, key, time, newValue);
    }
}
