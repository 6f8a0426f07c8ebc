package dev.quorate.e2e.crowd;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import dev.quorate.testkit.Programs;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * A network line that delays packets and limits their rate. A relay of TCP streams would hide the windows of both ends.
 *
 * <p>It is a TUN device in the network namespace of this process. It swaps each packet's addresses, so a connection to
 * {@link #FAR_HOST} arrives at 127.0.0.1. It lasts as long as the process.
 */
@SuppressWarnings("restricted")
final class Line {
    static final String FAR_HOST = "127.0.1.2";

    private static final int MTU_BYTES = 1500;

    /** A packet that would wait longer for the line is dropped. */
    private static final long MAX_QUEUE_NS = 200_000_000;

    private static final int O_RDWR = 2;
    private static final long TUNSETIFF = 0x400454ca;
    private static final short IFF_TUN_NO_PI = 0x1001;

    private static final MethodHandle OPEN = function("open", JAVA_INT, ADDRESS, JAVA_INT);
    private static final MethodHandle IOCTL = function("ioctl", JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS);
    private static final MethodHandle READ = function("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
    private static final MethodHandle WRITE = function("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);

    private record Shape(int serverPort, int roundTripMs, int megabitsPerSecond) {}

    private record Packet(long dueNs, byte[] bytes) {}

    private interface Task {
        void run() throws Throwable;
    }

    private final int device;
    private volatile Shape shape = new Shape(0, 0, 1);

    Line() throws Throwable {
        MemorySegment request = Arena.ofAuto().allocate(40, Long.BYTES);
        request.setString(0, "line");
        request.set(JAVA_SHORT, 16, IFF_TUN_NO_PI);
        device = (int) OPEN.invokeExact(Arena.ofAuto().allocateFrom("/dev/net/tun"), O_RDWR);
        if (device < 0 || (int) IOCTL.invokeExact(device, TUNSETIFF, request) < 0) {
            throw new IllegalStateException("Cannot create a TUN device");
        }
        Programs.succeed(new ProcessBuilder("sh", "-ec", """
                PATH=$PATH:/usr/sbin:/sbin
                ip link set lo up
                ip link set line up txqueuelen 20000
                echo 1 >/proc/sys/net/ipv4/conf/line/route_localnet
                ip route add %s dev line src 127.0.0.1 table local
                """.formatted(FAR_HOST)));
        start(this::receive);
    }

    /** Sets the round trip, and the rate in each direction, that all connections to this port share. */
    void shape(int serverPort, int roundTripMs, int megabitsPerSecond) {
        shape = new Shape(serverPort, roundTripMs, megabitsPerSecond);
    }

    private void receive() throws Throwable {
        var up = new Direction();
        var down = new Direction();
        MemorySegment buffer = Arena.ofAuto().allocate(MTU_BYTES);
        while (true) {
            long length = (long) READ.invokeExact(device, buffer, buffer.byteSize());
            // Only IPv4 without options.
            if (length > 0 && buffer.get(JAVA_BYTE, 0) == 0x45) {
                var packet = ByteBuffer.wrap(buffer.asSlice(0, length).toArray(JAVA_BYTE));
                packet.putLong(12, Long.rotateLeft(packet.getLong(12), 32)); // keeps the checksums valid
                (packet.getChar(22) == shape.serverPort() ? up : down).add(packet.array());
            }
        }
    }

    private final class Direction {
        private final BlockingQueue<Packet> packets = new LinkedBlockingQueue<>();
        private long freeAtNs = System.nanoTime();

        Direction() {
            start(this::send);
        }

        void add(byte[] packet) {
            long nowNs = System.nanoTime();
            if (freeAtNs - nowNs < MAX_QUEUE_NS) {
                freeAtNs = Math.max(freeAtNs, nowNs) + packet.length * 8_000L / shape.megabitsPerSecond();
                packets.add(new Packet(freeAtNs + shape.roundTripMs() * 500_000L, packet));
            }
        }

        private void send() throws Throwable {
            MemorySegment buffer = Arena.ofAuto().allocate(MTU_BYTES);
            while (true) {
                Packet next = packets.take();
                while (next.dueNs() > System.nanoTime()) {
                    LockSupport.parkNanos(next.dueNs() - System.nanoTime());
                }
                buffer.copyFrom(MemorySegment.ofArray(next.bytes()));
                if ((long) WRITE.invokeExact(device, buffer, (long) next.bytes().length) < 0) {
                    throw new IllegalStateException("Cannot write to the TUN device");
                }
            }
        }
    }

    private static void start(Task task) {
        Thread.ofPlatform().daemon().name("line").start(() -> {
            try {
                task.run();
            } catch (Throwable failed) {
                throw new IllegalStateException("The line has failed", failed);
            }
        });
    }

    private static MethodHandle function(String name, MemoryLayout result, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
    }
}
