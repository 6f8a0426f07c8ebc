package dev.quorate.bench.server;

import com.sun.management.ThreadMXBean;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * A Java agent that tells the benchmark how many bytes a member's JVM has allocated. It works with every release, and
 * changes no class. The members' own metrics count allocations only at a collection, which is too rare for a short turn.
 *
 * <p>The agent listens on a loopback port, writes that port to a file named after its process id, and answers each
 * connection with the count.
 */
public final class AllocationAgent {
    private static final int TIMEOUT_MS = 15_000;

    private final Path folder;

    private AllocationAgent(Path folder) {
        this.folder = folder;
    }

    /** Packs the agent, which is this class alone, into a temporary jar. */
    public static AllocationAgent pack() throws IOException {
        var agent = new AllocationAgent(Build.temporaryDirectory("agent"));
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", AllocationAgent.class.getName());
        String entry = AllocationAgent.class.getName().replace('.', '/') + ".class";
        try (var jar = new JarOutputStream(Files.newOutputStream(agent.jar()), manifest);
                InputStream code = Objects.requireNonNull(AllocationAgent.class.getResourceAsStream("/" + entry))) {
            jar.putNextEntry(new JarEntry(entry));
            code.transferTo(jar);
        }
        return agent;
    }

    private Path jar() {
        return folder.resolve("agent.jar");
    }

    /** Returns the JVM flag that loads the agent. */
    String flag() {
        return "-javaagent:" + jar() + "=" + folder;
    }

    /** Returns the bytes that the JVM has allocated on its heap since its start. */
    long allocatedBytes(long pid) throws IOException {
        int port = Integer.parseInt(Files.readString(folder.resolve(Long.toString(pid))));
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            return new DataInputStream(socket.getInputStream()).readLong();
        }
    }

    /** Runs in the member's JVM. */
    public static void premain(String folder) throws IOException {
        var listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Path file = Path.of(folder, Long.toString(ProcessHandle.current().pid()));
        Files.writeString(file, Integer.toString(listener.getLocalPort()));
        Thread.ofPlatform().daemon().name("allocation-agent").start(() -> answer(listener));
    }

    private static void answer(ServerSocket listener) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        while (true) {
            try (Socket socket = listener.accept()) {
                new DataOutputStream(socket.getOutputStream()).writeLong(threads.getTotalThreadAllocatedBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
