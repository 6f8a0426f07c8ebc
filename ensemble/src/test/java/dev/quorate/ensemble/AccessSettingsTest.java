package dev.quorate.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.InvalidACLException;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the settings for authentication and ACLs with ZooKeeper's client. */
@Tag("integration")
class AccessSettingsTest {
    private static final byte[] DATA = {1};

    @TempDir
    Path folder;

    private static ZooKeeper connect(TestEnsemble ensemble) throws Exception {
        return new ZooKeeper(ensemble.clientAddress(1), 30_000, event -> {});
    }

    private static List<ACL> acl(@Nullable String scheme, @Nullable String id) {
        return Arrays.asList(new ACL(Perms.ALL, new Id(scheme, id)));
    }

    @Test
    void whoAmIListsTheSuperIdentityOfASuperuser() throws Exception {
        var setting = "DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=";
        try (var ensemble = new TestEnsemble(folder, 1, setting);
                var client = connect(ensemble)) {
            client.addAuthInfo("digest", "super:test".getBytes(StandardCharsets.UTF_8));
            assertThat(client.whoAmI()).extracting(ClientInfo::getAuthScheme).containsExactly("ip", "digest", "super");
        }
    }

    @Test
    void skipAclAllowsEverythingButStillRejectsInvalidAcls() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, "skipACL=yes");
                var client = connect(ensemble)) {
            client.create("/a", DATA, acl("digest", "other:hash"), PERSISTENT);
            var event = new CompletableFuture<EventType>();
            assertThat(client.getData("/a", fired -> event.complete(fired.getType()), null))
                    .isEqualTo(DATA);
            client.setData("/a", DATA, 0);
            assertThat(event.get(20, TimeUnit.SECONDS)).isEqualTo(EventType.NodeDataChanged);
            assertThat(client.getACL("/a", null)).isEqualTo(acl("digest", "other:hash"));
            assertThat(client.whoAmI()).extracting(ClientInfo::getAuthScheme).containsExactly("ip");
            assertThatThrownBy(() -> client.setACL("/a", CREATOR_ALL_ACL, -1)).isInstanceOf(InvalidACLException.class);
        }
    }

    @Test
    void aclWithANullSchemeOrIdIsInvalid() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1);
                var client = connect(ensemble)) {
            for (var acl : List.of(acl(null, null), acl("world", null), acl("digest", null), acl("ip", null))) {
                assertThatThrownBy(() -> client.create("/a", DATA, acl, PERSISTENT))
                        .isInstanceOf(InvalidACLException.class);
            }
        }
    }

    @Test
    void digestIdentitiesUseTheConfiguredAlgorithm() throws Exception {
        byte[] credentials = "user:secret".getBytes(UTF_8);
        String hash = Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("SHA3-256").digest(credentials));
        try (var ensemble = new TestEnsemble(folder, 1, "DigestAuthenticationProvider.digestAlg=SHA3-256");
                var client = connect(ensemble)) {
            client.addAuthInfo("digest", credentials);
            client.create("/a", DATA, CREATOR_ALL_ACL, PERSISTENT);
            assertThat(client.getACL("/a", null)).isEqualTo(acl("digest", "user:" + hash));
        }
    }

    @Test
    void disabledDigestSchemeIsRejected() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, "DigestAuthenticationProvider.enabled=false");
                var client = connect(ensemble)) {
            assertThatThrownBy(() -> client.create("/a", DATA, acl("digest", "user:hash"), PERSISTENT))
                    .isInstanceOf(InvalidACLException.class);
            client.addAuthInfo("digest", "user:secret".getBytes(UTF_8));
            assertThatThrownBy(() -> client.exists("/", false)).isInstanceOf(KeeperException.AuthFailedException.class);
        }
    }

    @Test
    void clientThatNamesAnotherEnsembleIsDisconnected() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, "ensembleAuthName=east, west");
                var client = connect(ensemble)) {
            client.addAuthInfo("ensemble", "west".getBytes(UTF_8));
            client.addAuthInfo("ensemble", new byte[0]);
            assertThat(client.exists("/", false)).isNotNull();
            client.addAuthInfo("ensemble", "north".getBytes(UTF_8));
            assertThatThrownBy(() -> client.exists("/", false))
                    .isInstanceOf(KeeperException.ConnectionLossException.class);
        }
    }
}
