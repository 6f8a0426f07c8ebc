package dev.quorate.ensemble.tree;

import static dev.quorate.ensemble.tree.TestTree.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that ACLs have ZooKeeper's semantics. */
class AccessRulesTest {
    private static final AuthIdentity ME = new AuthIdentity("digest", "me:hash");

    private final TestTree tree = new TestTree();
    private final Caller owner = tree.digest("me");

    @Test
    void everyOperationNeedsItsPermission() {
        tree.create(owner, "/p", "", CreateMode.PERSISTENT, List.of(new Acl(Acl.ALL, ME)));
        tree.create(owner, "/p/c", "", CreateMode.PERSISTENT, Acl.OPEN);
        assertFailed(tree.create("/p/x"), ErrorCode.NO_AUTH);
        assertFailed(tree.delete("/p/c"), ErrorCode.NO_AUTH);
        assertFailed(tree.delete("/p/missing"), ErrorCode.NO_AUTH);
        assertFailed(tree.setData("/p", ""), ErrorCode.NO_AUTH);
        assertFailed(tree.apply(new Command.SetAcl("/p", Acl.OPEN, -1)), ErrorCode.NO_AUTH);
        assertFailed(tree.read(new Request.GetData("/p", false)), ErrorCode.NO_AUTH);
        assertFailed(tree.read(new Request.Exists("/p", true)), ErrorCode.NO_AUTH);
        assertFailed(tree.read(new Request.GetChildren("/p", false, true)), ErrorCode.NO_AUTH);
        assertFailed(tree.read(new Request.GetAcl("/p")), ErrorCode.NO_AUTH);
        assertThat(tree.tree.watchCount()).isZero();
        assertThat(tree.apply(owner, new Command.Delete("/p/c", -1))).isEqualTo(new Outcome.Deleted());
    }

    @Test
    void superMayDoEverything() {
        tree.create(owner, "/p", "", CreateMode.PERSISTENT, List.of(new Acl(Acl.READ, ME)));
        Caller admin = TestTree.with(tree.caller, AuthIdentity.SUPER);
        assertThat(tree.apply(admin, new Command.SetData("/p", null, -1))).isInstanceOf(Outcome.StatResult.class);
    }

    @Test
    void authSchemeExpandsToTheCallersIdentities() {
        List<Acl> auth = List.of(new Acl(Acl.ALL, new AuthIdentity("auth", "")));
        assertFailed(tree.create(tree.caller, "/p", "", CreateMode.PERSISTENT, auth), ErrorCode.INVALID_ACL);
        tree.create(owner, "/p", "", CreateMode.PERSISTENT, auth);
        assertThat(tree.read(new Request.GetAcl("/p"), owner))
                .isInstanceOfSatisfying(
                        Response.AclResult.class,
                        result -> assertThat(result.acl()).containsExactly(new Acl(Acl.ALL, ME)));
    }

    @Test
    void digestHashesAreHiddenWithoutAdminPermission() {
        tree.create(
                owner,
                "/p",
                "",
                CreateMode.PERSISTENT,
                List.of(new Acl(Acl.ALL, ME), new Acl(Acl.READ, AuthIdentity.ANYONE)));
        assertThat(tree.read(new Request.GetAcl("/p")))
                .isInstanceOfSatisfying(
                        Response.AclResult.class,
                        result -> assertThat(result.acl())
                                .containsExactly(
                                        new Acl(Acl.ALL, new AuthIdentity("digest", "me:x")),
                                        new Acl(Acl.READ, AuthIdentity.ANYONE)));
    }

    @Test
    void setAclIncrementsAversionAndRemovesDuplicates() {
        tree.create("/p");
        Acl entry = new Acl(Acl.ALL, AuthIdentity.ANYONE);
        Acl other = new Acl(Acl.READ, ME);
        assertThat(tree.apply(new Command.SetAcl("/p", List.of(entry, other, entry), 0)))
                .isInstanceOfSatisfying(Outcome.StatResult.class, r -> {
                    assertThat(r.stat().aversion()).isOne();
                    assertThat(r.stat().version()).isZero();
                });
        assertThat(tree.read(new Request.GetAcl("/p")))
                .isInstanceOfSatisfying(
                        Response.AclResult.class,
                        result -> assertThat(result.acl()).containsExactly(entry, other));
        assertFailed(tree.apply(new Command.SetAcl("/p", Acl.OPEN, 0)), ErrorCode.BAD_VERSION);
        assertFailed(tree.apply(new Command.SetAcl("/p", List.of(), -1)), ErrorCode.INVALID_ACL);
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.2.3, true",
        "10.0.0.0/8, true",
        "10.1.2.0/24, true",
        "10.1.3.0/24, false",
        "0.0.0.0/0, true",
        "10.1.2.2/31, true",
        "10.1.2.4/30, false",
        "::1, false"
    })
    void ipSchemeMatchesIpv4AddressesAndNetworks(String expression, boolean allowed) {
        assertThat(IpScheme.isValid(expression)).isTrue();
        assertThat(IpScheme.matches("10.1.2.3", expression)).isEqualTo(allowed);
        assertThat(AccessControl.isAllowed(
                        List.of(new Acl(Acl.READ, new AuthIdentity("ip", expression))),
                        Acl.READ,
                        List.of(new AuthIdentity("ip", "10.1.2.3"))))
                .isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource({"2001:db8::/32, true", "2001:db8:0:0:0:0:0:5, true", "2001:db8::6, false", "::/0, true"})
    void ipSchemeMatchesIpv6AddressesAndNetworks(String expression, boolean allowed) {
        assertThat(IpScheme.matches("2001:db8::5", expression)).isEqualTo(allowed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "10",
                "10.0.0",
                "10.0.0.256",
                "10.0.0.1/33",
                "10.0.0.1/x",
                "1.2.3.4.5",
                "a.b.c.d",
                "1:2:3",
                "1::2::3",
                "12345::",
                ":::",
                "1:2:3:4:5:6:7:8:9"
            })
    void malformedAddressIsAnInvalidAcl(String expression) {
        assertThat(IpScheme.isValid(expression)).isFalse();
        assertFailed(
                tree.create(
                        tree.caller,
                        "/p",
                        "",
                        CreateMode.PERSISTENT,
                        List.of(new Acl(Acl.READ, new AuthIdentity("ip", expression)))),
                ErrorCode.INVALID_ACL);
    }

    @ParameterizedTest
    @CsvSource({"1, user:, true", "1, user:hash:, false", "2, user:, false", "2, user:hash:, true"})
    void trailingColonsOfADigestIdAreIgnoredFromFeatureLevel2(int level, String id, boolean valid) {
        Outcome outcome = new TestTree(level).apply(new Command.SetAcl("/", entries(1, "digest", id), -1));
        assertThat(outcome).isInstanceOf(valid ? Outcome.StatResult.class : Outcome.Failed.class);
    }

    @Test
    void aclLengthIsLimited() {
        List<Acl> longest = entries(AccessControl.MAX_ENTRIES, "digest", "u:h");
        assertThat(tree.create(owner, "/p", "", CreateMode.PERSISTENT, longest)).isInstanceOf(Outcome.Created.class);
        assertFailed(
                tree.create(
                        owner,
                        "/q",
                        "",
                        CreateMode.PERSISTENT,
                        entries(AccessControl.MAX_ENTRIES + 1, "digest", "u:h")),
                ErrorCode.INVALID_ACL);
        Caller many = owner;
        for (int i = 0; i < 10; i++) {
            many = TestTree.with(many, new AuthIdentity("digest", i + ":hash"));
        }
        assertFailed(
                tree.create(many, "/q", "", CreateMode.PERSISTENT, entries(AccessControl.MAX_ENTRIES / 10, "auth", "")),
                ErrorCode.INVALID_ACL);
    }

    private static List<Acl> entries(int count, String scheme, String id) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Acl(Acl.ALL | (i << 5), new AuthIdentity(scheme, id)))
                .toList();
    }

    @Test
    void callerWithManyIdentitiesIsMatchedInALongAcl() {
        List<AuthIdentity> many = IntStream.range(0, 100)
                .mapToObj(i -> new AuthIdentity("digest", i + ":h"))
                .toList();
        List<Acl> list = new ArrayList<>(entries(AccessControl.MAX_ENTRIES - 1, "digest", "u:h"));
        assertThat(AccessControl.isAllowed(list, Acl.READ, many)).isFalse();
        list.add(new Acl(Acl.READ, new AuthIdentity("digest", "99:h")));
        assertThat(AccessControl.isAllowed(list, Acl.READ, many)).isTrue();
        assertThat(AccessControl.isAllowed(list, Acl.WRITE, many)).isFalse();
    }

    private static List<Duration> timeChecks(AclTable acls, int number, List<AuthIdentity> caller) {
        return Stream.generate(() -> Durations.time(() -> assertThat(
                                IntStream.range(0, 20_000).allMatch(i -> acls.allows(number, Acl.READ, caller)))
                        .isTrue()))
                .limit(5)
                .toList();
    }

    /** Each entry is a network, which makes a scan of the whole ACL slow. */
    @Test
    void resultOfALongAclIsCachedPerCaller() {
        AclTable acls = new AclTable();
        List<Acl> entries = IntStream.range(0, AccessControl.MAX_ENTRIES)
                .mapToObj(i -> new Acl(Acl.READ, new AuthIdentity("ip", "10.0." + i + ".0/24")))
                .toList();
        int number = acls.intern(entries);
        List<AuthIdentity> within = List.of(new AuthIdentity("ip", "10.0.249.7"));
        List<AuthIdentity> outside = List.of(new AuthIdentity("ip", "10.1.0.7"));
        int single = acls.intern(List.of(entries.get(249)));
        Durations.compare(
                "checks of a long ACL",
                timeChecks(acls, number, within),
                Limit.of(Duration.ofMillis(10), 10, timeChecks(acls, single, within)));
        assertThat(acls.allows(number, Acl.WRITE, within)).isFalse();
        assertThat(acls.allows(number, Acl.READ, outside)).isFalse();
        assertThat(acls.allows(number, Acl.READ, within)).isTrue();
    }

    @Test
    void unusedAclIsDroppedAndItsNumberReused() {
        AclTable acls = new AclTable();
        int first = acls.intern(Acl.READ_ONLY);
        acls.retain(first);
        acls.dropUnused();
        acls.release(first);
        assertThat(acls.acl(first)).isEqualTo(Acl.READ_ONLY);
        acls.dropUnused();
        assertThat(acls.intern(List.of(new Acl(1, ME)))).isEqualTo(first);
    }
}
