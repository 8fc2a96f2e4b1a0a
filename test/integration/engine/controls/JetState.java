import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.jet.accumulator.LongAccumulator;
import com.hazelcast.jet.accumulator.PickAnyAccumulator;
import java.util.Base64;

/** Writes a stage's state as a snapshot does, with the next entry right behind it, or reads that next entry. */
public class JetState {

    public static void main(String[] args) throws Exception {
        InternalSerializationService serialization = new DefaultSerializationServiceBuilder().build();
        if (args[0].equals("write")) {
            var out = serialization.createObjectDataOutput();
            out.writeObject(state(args[1]));
            out.writeObject("the next entry");
            System.out.print(Base64.getEncoder().encodeToString(out.toByteArray()));
            return;
        }
        var in = serialization.createObjectDataInput(Base64.getDecoder().decode(args[1]));
        try {
            in.readObject();
            System.out.print(in.<Object>readObject());
        } catch (RuntimeException e) {
            System.out.print(e);
        }
    }

    private static Object state(String stage) throws Exception {
        if (stage.equals("counting")) {
            return new LongAccumulator(2);
        }
        if (stage.equals("pickAny")) {
            var picked = new PickAnyAccumulator<String>();
            picked.accumulate("item");
            return picked;
        }
        return Class.forName("com.hazelcast.jet.impl.processor.AsyncTransformUsingServiceUnorderedP$Keys").getEnumConstants()[0];
    }
}
