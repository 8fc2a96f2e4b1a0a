package jettls.member;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static jettls.TestCertificate.CLIENT;
import static jettls.TestCertificate.MEMBER;
import static jettls.member.MemberDirectory.AUTHORITY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import jettls.Credentials;
import jettls.TestCertificate;
import jettls.member.UserCertificate.Problem;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class UserCertificateTest {
    private static final String NAME = "orders.shop.svc";
    private static final TestCertificate COMPANY = TestCertificate.authority();

    private Path path;

    @BeforeEach
    void mount(@TempDir Path directory) throws Exception {
        path = directory;
        MemberDirectory.create(path)
                .present(AUTHORITY.request(MEMBER).serving(NAME).sign());
        Files.write(path.resolve("ca.crt"), COMPANY.crt(), StandardOpenOption.APPEND);
        Files.write(path.resolve("user-ca.crt"), COMPANY.crt());
        write(usable().sign());
    }

    private static TestCertificate.Request usable() {
        return COMPANY.request(MEMBER).serving(NAME);
    }

    private void write(TestCertificate certificate) throws IOException {
        Files.write(path.resolve("user.crt"), certificate.crt());
        Files.write(path.resolve("user.key"), certificate.key());
    }

    static List<Arguments> unusable() {
        TestCertificate good = usable().sign();
        return List.of(
                arguments(usable().expiringAt(Instant.now().minusSeconds(60)).sign(), Problem.EXPIRED),
                arguments(usable().onlyFor(KeyPurposeId.id_kp_serverAuth).sign(), Problem.UNTRUSTED),
                arguments(AUTHORITY.request(MEMBER).serving(NAME).sign(), Problem.UNTRUSTED),
                arguments(COMPANY.request(CLIENT).serving(NAME).sign(), Problem.WRONG_NAMES),
                arguments(COMPANY.issue(MEMBER), Problem.WRONG_NAMES),
                arguments(usable().key("RSA", 1024).sign(), Problem.UNREADABLE),
                arguments(new TestCertificate(good.certificate(), COMPANY.keys(), COMPANY), Problem.UNREADABLE));
    }

    @ParameterizedTest
    @MethodSource("unusable")
    void aRunningMemberKeepsThePreviousOneAndANewMemberUsesTheOperators(TestCertificate wrong, Problem problem)
            throws Exception {
        MemberFiles running = new MemberFiles(path);
        Credentials before = running.credentials();
        assertNotNull(before.user);
        write(wrong);
        running.reload();
        assertSame(before, running.credentials());
        assertEquals(problem, running.user().problem);
        assertFalse(running.problem().isEmpty());
        MemberFiles started = new MemberFiles(path);
        assertNull(started.credentials().user);
        assertEquals(problem, started.user().problem);
    }

    @Test
    void aDeletedSecretIsReportedUntilItReturns() throws Exception {
        MemberFiles files = new MemberFiles(path);
        Credentials before = files.credentials();
        Files.delete(path.resolve("user.crt"));
        files.reload();
        assertEquals(Problem.MISSING, files.user().problem);
        assertSame(before, files.credentials());
        write(usable().key("EC", 384).sign());
        files.reload();
        assertEquals("", files.problem());
        assertNotSame(before.user, files.credentials().user);
    }

    @Test
    void theOperatorsCertificateTakesOverAtTheExpiry() throws Exception {
        write(usable().expiringAt(Instant.now().plusSeconds(4)).sign());
        MemberFiles files = new MemberFiles(path);
        while (files.credentials().user != null) {
            Thread.sleep(100);
            files.reload();
        }
        assertEquals(Problem.EXPIRED, files.user().problem);
    }

    @Test
    void aCaThatTheOperatorWithdrawsIsNoLongerUsed() throws Exception {
        MemberFiles files = new MemberFiles(path);
        Files.write(path.resolve("user-ca.crt"), TestCertificate.authority().crt());
        files.reload();
        assertNull(files.credentials().user);
        Files.delete(path.resolve("user-ca.crt"));
        files.reload();
        assertEquals("", files.problem());
    }

    @Test
    void aCaThatTheJdkCannotReadDoesNotPreventTheStart() throws Exception {
        byte[] damaged = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n".getBytes(US_ASCII);
        Files.write(path.resolve("ca.crt"), damaged, StandardOpenOption.APPEND);
        Files.write(path.resolve("user-ca.crt"), damaged);
        assertEquals(Problem.UNTRUSTED, new MemberFiles(path).user().problem);
    }
}
