package dev.quorate.e2e.rig.net;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Shapes packets in this process, for kernels without netem. Each host has a TUN device and a thread that reads it. */
final class Router implements Fabric {
    private static final long TUNSETIFF = 0x400454ca;
    private static final short IFF_TUN_NO_PI = 0x1001;
    /** The offset of the third byte of an IPv4 packet's destination, which is the host's number. */
    private static final int TARGET_OFFSET = 18;
    /** The offset of the source port and the destination port. No host sends IP options. */
    private static final int PORTS_OFFSET = 20;

    private final Map<Integer, Integer> deviceByHost = new ConcurrentHashMap<>();
    private final Map<Integer, Direction> directions = new ConcurrentHashMap<>();
    private final DelayQueue<Packet> delayed = new DelayQueue<>();
    private final List<Thread> threads = new ArrayList<>();

    private record Packet(long dueNs, Direction direction, int device, byte[] bytes) implements Delayed {
        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNs - System.nanoTime(), NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(dueNs, ((Packet) other).dueNs);
        }
    }

    Router() {
        start(this::deliver);
    }

    @Override
    public void attach(Host host) {
        MemorySegment request = Arena.ofAuto().allocate(40, Long.BYTES);
        request.setString(0, "line");
        request.set(JAVA_SHORT, 16, IFF_TUN_NO_PI);
        try (var visit = host.enter()) {
            int device = Libc.open("/dev/net/tun", Libc.O_RDWR);
            Libc.ioctl(device, TUNSETIFF, request);
            deviceByHost.put(host.number(), device);
            start(() -> receive(host.number(), device));
        }
    }

    @Override
    public void shape(Host from, Host to, Link link) {
        direction(from.number(), to.number()).link = link;
    }

    @Override
    public void drop(Host from, int fromPort, Host to, int toPort) {
        direction(from.number(), to.number()).droppedPorts.add((fromPort << 16) | toPort);
    }

    private Direction direction(int from, int to) {
        return directions.computeIfAbsent(from * Network.MAX_HOSTS + to, pair -> new Direction());
    }

    /** Returns when the device is deleted. */
    private void receive(int from, int device) {
        MemorySegment buffer = Arena.ofAuto().allocate(Link.MTU_BYTES);
        ByteBuffer packet = buffer.asByteBuffer();
        for (int length = Libc.read(device, buffer); length >= 0; length = Libc.read(device, buffer)) {
            int to = packet.get(TARGET_OFFSET);
            Integer target = deviceByHost.get(to);
            if (packet.get(0) >> 4 == 4
                    && target != null
                    && !direction(from, to).droppedPorts.contains(packet.getInt(PORTS_OFFSET))) {
                direction(from, to).pass(buffer, length, target);
            }
        }
    }

    private void deliver() {
        MemorySegment buffer = Arena.ofAuto().allocate(Link.MTU_BYTES);
        ByteBuffer view = buffer.asByteBuffer();
        try {
            while (true) {
                Packet packet = delayed.take();
                view.put(0, packet.bytes());
                Libc.write(packet.device(), buffer, packet.bytes().length);
                packet.direction().waiting.decrementAndGet();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Only the thread of the source host passes packets. */
    private final class Direction {
        private final AtomicInteger waiting = new AtomicInteger();
        private final Set<Integer> droppedPorts = ConcurrentHashMap.newKeySet();
        private volatile Link link = Link.PERFECT;
        private long freeAtNs = System.nanoTime();
        private long lastDueNs = freeAtNs;

        void pass(MemorySegment buffer, int length, int device) {
            Link now = link;
            long nowNs = System.nanoTime();
            boolean isLimited = now.megabitsPerSecond() > 0;
            if (ThreadLocalRandom.current().nextInt(100) < now.lossPercent()
                    || (now.dropsLargePackets() && length >= Link.LARGE_PACKET_BYTES)
                    || (isLimited && freeAtNs - nowNs > now.queueMs() * 1_000_000L)) {
                return;
            }
            freeAtNs = isLimited ? Math.max(freeAtNs, nowNs) + length * 8_000L / now.megabitsPerSecond() : nowNs;
            lastDueNs = Math.max(lastDueNs + 1, freeAtNs + now.delayMs() * 1_000_000L);
            if (lastDueNs <= nowNs && waiting.get() == 0) {
                Libc.write(device, buffer, length);
            } else {
                waiting.incrementAndGet();
                delayed.add(new Packet(
                        lastDueNs, this, device, buffer.asSlice(0, length).toArray(JAVA_BYTE)));
            }
        }
    }

    private void start(Runnable task) {
        threads.add(Thread.ofPlatform().daemon().name("router").start(task));
    }

    @Override
    public void close() throws InterruptedException {
        for (Thread thread : threads) {
            thread.interrupt();
            thread.join();
        }
        deviceByHost.values().forEach(Libc::close);
    }
}
