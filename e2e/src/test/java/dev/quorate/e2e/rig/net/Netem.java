package dev.quorate.e2e.rig.net;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Shapes packets with the kernel's netem. It runs on a gateway, because TCP adapts to a queue on its own host.
 *
 * <p>The gateway's device to each host has a band for each source, and a last band that drops everything.
 */
final class Netem implements Fabric {
    private static final int UNLIMITED_MEGABITS = 100_000;
    private static final int UNLIMITED_PACKETS = 100_000;

    private final Host gateway = new Host(0);
    private final Set<List<Host>> droppingLargePackets = new HashSet<>();

    static boolean isAvailable() throws IOException, InterruptedException {
        var host = new Host(0);
        try {
            return host.run("""
                    ip link add line type veth
                    tc qdisc add dev line root handle 1: prio
                    tc qdisc add dev line parent 1:1 netem
                    tc filter add dev line parent 1: protocol ip u32 match u8 0 0 flowid 1:1
                    """).exitCode() == 0;
        } finally {
            host.close();
        }
    }

    @Override
    public void attach(Host host) throws IOException, InterruptedException {
        gateway.run("""
                device=to%d
                echo 1 >/proc/sys/net/ipv4/ip_forward
                ip link add $device type veth peer name line gso_max_segs 1 netns %s
                ip link set $device up
                ip address add %s/32 dev $device
                ip route add %s via %s dev $device onlink
                tc qdisc add dev $device root handle 1: prio bands 16 priomap 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0
                tc qdisc add dev $device parent 1:10 netem loss 100%%
                for source in $(seq %d); do
                  printf 'filter add dev %%s parent 1: protocol ip prio 99 u32 match ip src 10.88.%%d.0/24 flowid 1:%%x\\n' \
                    $device $source $((source + 1))
                done | tc -batch -
                """.formatted(
                                host.number(),
                                host.namespacePath(),
                                Network.GATEWAY,
                                host.subnet(),
                                host.address(),
                                Network.MAX_HOSTS))
                .requireSuccess();
    }

    @Override
    public synchronized void shape(Host from, Host to, Link link) throws IOException, InterruptedException {
        // With a rate, netem keeps the order when the delay falls. Its limit includes the packets under way.
        int megabits = link.megabitsPerSecond() == 0 ? UNLIMITED_MEGABITS : link.megabitsPerSecond();
        int packets = link.megabitsPerSecond() == 0
                ? UNLIMITED_PACKETS
                : 1 + (link.delayMs() + link.queueMs()) * megabits * 125 / Link.MTU_BYTES;
        int band = from.number() + 1;
        tc("qdisc replace dev to%d parent 1:%x handle %x: netem limit %d delay %dms loss %d%% rate %dmbit"
                .formatted(to.number(), band, band, packets, link.delayMs(), link.lossPercent(), megabits));

        String filter = "dev to%d parent 1: protocol ip prio %d".formatted(to.number(), from.number());
        if (link.dropsLargePackets() && droppingLargePackets.add(List.of(from, to))) {
            // Up to the MTU, one bit of the IP header's length marks a large packet.
            tc("filter add %s u32 match ip src %s match u16 0xffff %#x at 2 flowid 1:10"
                    .formatted(filter, from.subnet(), Link.LARGE_PACKET_BYTES));
        } else if (!link.dropsLargePackets() && droppingLargePackets.remove(List.of(from, to))) {
            tc("filter delete " + filter);
        }
    }

    @Override
    public void drop(Host from, int fromPort, Host to, int toPort) throws IOException, InterruptedException {
        tc(
                "filter add dev to%d parent 1: protocol ip prio 50 u32 match ip src %s match ip sport %d 0xffff match ip dport %d 0xffff flowid 1:10"
                        .formatted(to.number(), from.subnet(), fromPort, toPort));
    }

    private void tc(String arguments) throws IOException, InterruptedException {
        gateway.run("tc " + arguments).requireSuccess();
    }

    @Override
    public void close() {
        gateway.close();
    }
}
