package jetagent.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.spi.impl.operationexecutor.OperationExecutor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import jetagent.common.Fields;
import org.junit.jupiter.api.Test;

class PartitionSizerTest {
    /** The engine warns of a slow operation if it finds the same object on a thread in successive checks. */
    @Test
    void eachMeasurementIsAnotherTask() throws ReflectiveOperationException {
        HazelcastInstance member = Hazelcast.newHazelcastInstance(isolatedConfig());
        try {
            List<Runnable> tasks = interceptTasks(member);
            PartitionSizer sizer = new PartitionSizer(member, 0);
            sizer.refresh(Collections.emptyMap());
            tasks.get(0).run();
            sizer.refresh(Collections.emptyMap());
            assertEquals(2, tasks.size());
            assertNotSame(tasks.get(0), tasks.get(1));
        } finally {
            member.getLifecycleService().terminate();
        }
    }

    private static Config isolatedConfig() {
        Config config = new Config()
                .setProperty("hazelcast.logging.type", "none")
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false");
        config.getNetworkConfig().setPort(0).getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
        config.getNetworkConfig().getJoin().getMulticastConfig().setEnabled(false);
        return config;
    }

    /** Collects the sizer's tasks instead of running them. */
    private static List<Runnable> interceptTasks(HazelcastInstance member) throws ReflectiveOperationException {
        Object service = MemberInternals.engineOf(member).getOperationService();
        Field field = Fields.find(service, "operationExecutor");
        Object executor = field.get(service);
        List<Runnable> tasks = new ArrayList<>();
        InvocationHandler handler = (self, method, arguments) -> {
            if (arguments == null || !arguments[0].getClass().getName().startsWith("jetagent.")) {
                return method.invoke(executor, arguments);
            }
            tasks.add((Runnable) arguments[0]);
            return null;
        };
        Class<?>[] api = {OperationExecutor.class};
        field.set(service, Proxy.newProxyInstance(api[0].getClassLoader(), api, handler));
        return tasks;
    }
}
