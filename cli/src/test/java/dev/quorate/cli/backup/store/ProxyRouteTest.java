package dev.quorate.cli.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyRouteTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            minio.storage.svc ; .svc,.cluster.local ; true
            minio.storage.svc ; a.test, storage.svc ; true
            minio.storage.svc ; a.test|Minio*       ; true
            192.0.2.1         ; 192.0.2.0/24        ; true
            192.0.2.1         ; 192.0.*             ; true
            localhost         ; ''                  ; true
            minio.storage.svc ; age.svc,minio,[(    ; false
            minio.storage.svc ; ''                  ; false
            """)
    void noProxyMeansTheSameForBothSchemes(String host, String noProxy, boolean isDirect) {
        String proxy = "http://proxy.test:3128";
        var variables = Map.of("HTTP_PROXY", proxy, "HTTPS_PROXY", proxy, "NO_PROXY", noProxy);

        assertThat(ProxyRoute.select(URI.create("http://" + host), variables, new Properties()))
                .isEqualTo(isDirect ? new ProxyRoute.Direct() : new ProxyRoute.HttpProxy());
        assertThat(ProxyRoute.select(URI.create("https://" + host), variables, new Properties()))
                .isEqualTo(isDirect ? new ProxyRoute.Direct() : new ProxyRoute.HttpsProxy(URI.create(proxy)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://u:p%40s@proxy.test:3128\n",
                " u:p%40s@proxy.test:3128\r\n",
                "http://u:p@s@proxy.test:3128"
            })
    void proxyMayHaveALineEndAndAnAtSignInItsPassword(String value) {
        assertThat(ProxyRoute.select(URI.create("https://s3.test"), Map.of("HTTPS_PROXY", value), new Properties()))
                .isEqualTo(new ProxyRoute.HttpsProxy(URI.create("http://u:p%40s@proxy.test:3128")));
    }
}
