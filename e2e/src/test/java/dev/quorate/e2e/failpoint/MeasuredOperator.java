package dev.quorate.e2e.failpoint;

import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import dev.quorate.operator.client.PingingHttpClientFactory;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Tether;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** An operator in a JVM of its own, with the memory settings of the image and the chart. It logs each API call. */
public final class MeasuredOperator implements AutoCloseable {
    static final long MEMORY_LIMIT_BYTES = 512L << 20;

    private static final String WRITE = "API write: ";
    private static final String READ = "API read: ";

    private final ChildProcess process;
    private final Path log;

    MeasuredOperator(Path kubeconfig, Path log) throws IOException {
        this.log = log;
        List<String> command =
                Jvm.running(Tether.class.getName(), MeasuredOperator.class.getName(), kubeconfig.toString());
        command.addAll(
                1,
                List.of(
                        "-XX:MaxRAM=" + MEMORY_LIMIT_BYTES,
                        "-XX:MaxRAMPercentage=40",
                        "-XX:NewRatio=5",
                        "-XX:+UseStringDeduplication",
                        "-Djdk.virtualThreadScheduler.parallelism=64",
                        "-XX:+ExitOnOutOfMemoryError"));
        process = new ChildProcess(new ProcessBuilder(command), log);
    }

    /** Takes the kubeconfig. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Config config = Config.fromKubeconfig(Files.readString(Path.of(args[0])));
        config.setNamespace("default");
        var client = new KubernetesClientBuilder()
                .withConfig(config)
                .withHttpClientFactory(new PingingHttpClientFactory())
                .withHttpClientBuilderConsumer(http -> http.addOrReplaceInterceptor("writes", new Interceptor() {
                    @Override
                    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
                        if (request.method().equals("GET")) {
                            System.out.println(READ + request.uri());
                        } else {
                            System.out.println(WRITE + request.method() + " "
                                    + request.uri().getPath());
                        }
                    }
                }))
                .build();
        try (var unused = Operator.start(client, Settings.forNamespaces("default"), cause -> System.exit(1))) {
            Thread.currentThread().join();
        }
    }

    void checkAlive() {
        process.checkAlive("The operator");
    }

    List<String> writes() throws IOException {
        return lines(WRITE);
    }

    List<String> reads() throws IOException {
        return lines(READ);
    }

    private List<String> lines(String prefix) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.startsWith(prefix))
                .toList();
    }

    Duration cpuTime() {
        return process.handle().info().totalCpuDuration().orElseThrow();
    }

    long peakResidentBytes() throws IOException {
        return number(
                        "VmHWM:\\s+(\\d+) kB",
                        Files.readString(
                                Path.of("/proc", Long.toString(process.handle().pid()), "status")))
                << 10;
    }

    long liveHeapBytes() throws IOException, InterruptedException {
        return Jvm.liveHeapBytes(process.handle().pid());
    }

    private static long number(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(text));
    }

    @Override
    public void close() {
        process.close();
    }
}
