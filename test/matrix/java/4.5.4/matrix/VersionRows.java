package matrix;

import com.hazelcast.cp.IAtomicLong;
import com.hazelcast.cp.IAtomicReference;
import com.hazelcast.cp.ICountDownLatch;
import com.hazelcast.cp.ISemaphore;

import java.util.List;

/** The rows that not every engine version has. */
final class VersionRows {

    private VersionRows() {
    }

    static List<Row> all() {
        return List.of(
                new DataRow<IAtomicLong>("CPSubsystem.getAtomicLong", "CP atomic long", (client, name) -> client.getCPSubsystem().getAtomicLong(name))
                        .add((counter, items) -> counter.addAndGet(items.count()))
                        .size(IAtomicLong::get),
                new DataRow<IAtomicReference<List<String>>>("CPSubsystem.getAtomicReference", "CP atomic reference",
                        (client, name) -> client.getCPSubsystem().getAtomicReference(name))
                        .add((reference, items) -> reference.set(items.values()))
                        .holds((reference, items) -> items.values().equals(reference.get())),
                new DataRow<ICountDownLatch>("CPSubsystem.getCountDownLatch", "CP countdown latch",
                        (client, name) -> client.getCPSubsystem().getCountDownLatch(name))
                        .add((latch, items) -> latch.trySetCount(items.count()))
                        .holds((latch, items) -> latch.getCount() == items.count()),
                new DataRow<ISemaphore>("CPSubsystem.getSemaphore", "CP semaphore", (client, name) -> client.getCPSubsystem().getSemaphore(name))
                        .add((semaphore, items) -> semaphore.init(items.count()))
                        .holds((semaphore, items) -> semaphore.availablePermits() == items.count()));
    }
}
