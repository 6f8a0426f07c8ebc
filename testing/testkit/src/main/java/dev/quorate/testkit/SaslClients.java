package dev.quorate.testkit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ClientInfo;
import org.jspecify.annotations.Nullable;

/** Opens ZooKeeper clients that log in by SASL. Each gets its own section in the JVM's login configuration. */
public final class SaslClients implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 40_000;

    private final Map<String, AppConfigurationEntry> sections = new ConcurrentHashMap<>();
    private final List<ZooKeeper> handles = new ArrayList<>();

    public SaslClients() {
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String name) {
                var entry = sections.get(name);
                return entry == null ? null : new AppConfigurationEntry[] {entry};
            }
        });
    }

    public ZooKeeper anonymous(String address) throws IOException {
        return open(address, new ZKClientConfig());
    }

    public ZooKeeper withPassword(String address, String user, String password) throws IOException {
        var config = section(
                "org.apache.zookeeper.server.auth.DigestLoginModule", Map.of("username", user, "password", password));
        config.setProperty("zookeeper.fips-mode", "false"); // the client refuses DIGEST-MD5 otherwise
        return open(address, config);
    }

    public ZooKeeper withKeytab(String address, String principal, String keytab, String service) throws IOException {
        var options = new HashMap<>(Map.of("principal", principal, "keyTab", keytab));
        List.of("useKeyTab", "storeKey", "doNotPrompt", "refreshKrb5Config").forEach(key -> options.put(key, "true"));
        var config = section("com.sun.security.auth.module.Krb5LoginModule", options);
        config.setProperty(ZKClientConfig.ZOOKEEPER_SERVER_PRINCIPAL, service);
        return open(address, config);
    }

    /** Returns the client's identities as {@code scheme:id}, without its address. */
    public static List<String> identities(ZooKeeper client) throws Exception {
        client.exists("/", false); // whoAmI reports no errors
        return client.whoAmI().stream()
                .filter(info -> !info.getAuthScheme().equals("ip"))
                .map(SaslClients::text)
                .toList();
    }

    private static String text(ClientInfo info) {
        return info.getAuthScheme() + ":" + info.getUser();
    }

    private ZKClientConfig section(String module, Map<String, String> options) {
        String name = "Client" + sections.size();
        sections.put(name, new AppConfigurationEntry(module, LoginModuleControlFlag.REQUIRED, options));
        var config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, name);
        return config;
    }

    private ZooKeeper open(String address, ZKClientConfig config) throws IOException {
        var handle = new ZooKeeper(address, SESSION_TIMEOUT_MS, event -> {}, config);
        handles.add(handle);
        return handle;
    }

    @Override
    public void close() throws InterruptedException {
        for (var handle : handles) {
            handle.close();
        }
        Configuration.setConfiguration(null);
    }
}
