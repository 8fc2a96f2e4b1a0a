package matrix;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.DataSerializable;
import com.hazelcast.nio.serialization.StreamSerializer;

import java.io.IOException;
import java.io.Serializable;

/** One class of each {@link Kind}. The second JAR has the same classes with another name for their field. */
final class OwnClasses {

    static final Kind<?> RECORD = new Kind<>(PlainRecord.class, PlainRecord::new, PlainRecord::amount);
    static final Kind<?> PLAIN = new Kind<>(Plain.class, Plain::new, each -> each.amount);
    static final Kind<?> SERIALIZABLE = new Kind<>(Serial.class, Serial::new, Serial::amount);
    static final Kind<?> DATA_SERIALIZABLE = new Kind<>(Data.class, Data::new, each -> each.amount);
    static final Kind<?> REGISTERED = new Kind<>(Registered.class, Registered::new, each -> each.amount);
    static final Kind<?> ENUM = new Kind<>(Digit.class, digit -> Digit.values()[(int) digit], each -> (long) each.ordinal());
    static final Kind<?> KOTLIN = new Kind<>(KotlinData.class, KotlinData::new, KotlinData::component1);
    static final Kind<?> AVRO = new Kind<>(AvroRecord.class, AvroRecord::new, each -> (Long) each.get("amount"));

    private OwnClasses() {
    }

    record PlainRecord(long amount) {
    }

    record Serial(long amount) implements Serializable {
    }

    enum Digit { ZERO, ONE, TWO, THREE, FOUR, FIVE, SIX }

    static class Plain {
        long amount;

        Plain(long amount) {
            this.amount = amount;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Plain plain && plain.amount == amount;
        }

        @Override
        public int hashCode() {
            return (int) amount;
        }
    }

    static final class Data extends Plain implements DataSerializable {
        Data() {
            this(0);
        }

        Data(long amount) {
            super(amount);
        }

        @Override
        public void writeData(ObjectDataOutput out) throws IOException {
            out.writeLong(amount);
        }

        @Override
        public void readData(ObjectDataInput in) throws IOException {
            amount = in.readLong();
        }
    }

    static final class Registered extends Plain {
        Registered(long amount) {
            super(amount);
        }
    }

    public static final class Serializer implements StreamSerializer<Registered> {
        @Override
        public int getTypeId() {
            return 1;
        }

        @Override
        public void write(ObjectDataOutput out, Registered object) throws IOException {
            out.writeLong(object.amount);
        }

        @Override
        public Registered read(ObjectDataInput in) throws IOException {
            return new Registered(in.readLong());
        }
    }
}
