package jetlauncher;

import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ResourceConfig;
import com.hazelcast.jet.config.ResourceType;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** Estimates the heap that a member needs for a job's resources. The engine stores each file of a jar compressed. */
final class UploadCheck {
    /** The key and the record of a map entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 250;
    /** All entries arrive at once, and a member holds each a second time while it forwards the partition backups. */
    private static final int COPIES_IN_TRANSIT = 2;

    private long totalBytes;
    private long largestEntryBytes;

    private UploadCheck() {}

    static void requireRoom(JobConfig config, Options options) {
        if (!options.has("upload-room-bytes")) return;
        UploadCheck check = new UploadCheck();
        try {
            for (ResourceConfig resource : config.getResourceConfigs().values()) check.add(resource);
        } catch (IOException | URISyntaxException e) {
            throw Failure.from("The job's jar and resources could not be read", e);
        }
        long needed = check.memberBytes(Double.parseDouble(options.text("upload-share")));
        if (needed <= Long.parseLong(options.text("upload-room-bytes"))) return;
        throw Failure.uploadTooLarge(needed);
    }

    /** Entries are spread over the members, but the largest one is stored whole on one of them. */
    private long memberBytes(double share) {
        return COPIES_IN_TRANSIT * (largestEntryBytes + Math.round((totalBytes - largestEntryBytes) * share));
    }

    private void add(ResourceConfig resource) throws IOException, URISyntaxException {
        URL url = resource.getUrl();
        if (!url.getProtocol().equals("file")) {
            totalBytes += Math.max(0, url.openConnection().getContentLengthLong());
        } else if (resource.getResourceType() == ResourceType.JAR) {
            try (ZipFile jar = new ZipFile(new File(url.toURI()))) {
                jar.stream()
                        .filter(entry -> !entry.isDirectory())
                        .forEach(entry -> addEntry(entry.getCompressedSize()));
            }
        } else {
            try (Stream<Path> paths = Files.walk(new File(url.toURI()).toPath())) {
                totalBytes += paths.mapToLong(path -> path.toFile().length()).sum();
            }
        }
    }

    private void addEntry(long bytes) {
        totalBytes += bytes + ENTRY_OVERHEAD_BYTES;
        largestEntryBytes = Math.max(largestEntryBytes, bytes);
    }
}
