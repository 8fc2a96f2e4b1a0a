package greeting;

import com.hazelcast.jet.Jet;
import com.hazelcast.jet.Util;
import com.hazelcast.jet.pipeline.Pipeline;
import com.hazelcast.jet.pipeline.Sinks;
import com.hazelcast.jet.pipeline.test.TestSources;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;

/** It needs the component scan and its properties in the preparation pod, and a nested library in the members. */
@SpringBootApplication
public class GreetingJob {
    public static void main(String[] args) {
        System.exit(SpringApplication.exit(SpringApplication.run(GreetingJob.class, args)));
    }
}

@Component
class Submitter implements CommandLineRunner {
    @Value("${greeting}")
    private String greeting;

    @Override
    public void run(String... args) {
        Pipeline pipeline = Pipeline.create();
        pipeline.readFrom(TestSources.items(greeting))
                .map(word -> Util.entry(word, StringUtils.capitalize(word)))
                .writeTo(Sinks.map("greetings"));
        Jet.bootstrappedInstance().newJob(pipeline);
        System.out.println("Submitted " + greeting);
    }
}
