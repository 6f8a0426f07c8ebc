package dev.quorate.e2e.failpoint;

import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientImpl;
import java.lang.reflect.Method;
import java.net.http.HttpClient;

/**
 * Shuts the JDK's HTTP client down when its fabric8 Kubernetes client is closed. fabric8 itself only shuts down the
 * executor. Open watches then never complete, and they keep the selector thread and everything that the watches refer
 * to alive.
 */
final class ClosingHttpClientFactory extends JdkHttpClientFactory {
    @Override
    protected void closeHttpClient(JdkHttpClientImpl client) {
        try {
            Method getter = JdkHttpClientImpl.class.getDeclaredMethod("getHttpClient");
            getter.setAccessible(true);
            ((HttpClient) getter.invoke(client)).shutdownNow();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The library no longer exposes the JDK's client", e);
        }
        super.closeHttpClient(client);
    }
}
