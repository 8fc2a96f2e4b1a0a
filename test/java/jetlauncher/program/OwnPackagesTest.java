package jetlauncher.program;

import static java.util.Arrays.asList;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class OwnPackagesTest {
    @Test
    void leavesOutLibrariesAndPutsTheMainPackageFirst() {
        List<String> entries = asList(
                "Main.class",
                "com/acme/common/A.class",
                "com/acme/fraud/Main.class",
                "com/acme/text/a.txt",
                "com/google/B.class",
                "shop/jobs/Main.class",
                "shop/model/C.class");
        assertEquals(asList("com.acme.fraud", "com.acme.common"), OwnPackages.select("com.acme.fraud.Main", entries));
        assertEquals(asList("shop.jobs", "shop.model"), OwnPackages.select("shop.jobs.Main", entries));
        assertEquals(asList("Main"), OwnPackages.select("Main", entries));
    }
}
