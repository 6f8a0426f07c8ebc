package dev.quorate.ensemble.net.client;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Fields of Linux's {@code struct tcp_info}.
 *
 * @param deliveredBytes all that the other host has acknowledged; always 0 in a sandbox that does not count it
 * @param unsentBytes what the kernel has accepted and not sent yet
 */
record TcpInfo(int roundTripUs, long deliveredBytes, int unsentBytes) {
    private static final int TCPI_RTT = 68;
    private static final int TCPI_BYTES_ACKED = 120;
    private static final int TCPI_NOTSENT_BYTES = 144;
    private static final ChannelOption<ByteBuffer> OPTION =
            new RawUnixChannelOption("TCP_INFO", 6, 11, TCPI_NOTSENT_BYTES + Integer.BYTES);

    /** Returns null if the channel is closed, or the system does not tell. */
    static @Nullable TcpInfo of(Channel channel) {
        if (!(channel instanceof EpollSocketChannel)) {
            return null;
        }
        try {
            ByteBuffer info = channel.config().getOption(OPTION).clear().order(ByteOrder.nativeOrder());
            return new TcpInfo(info.getInt(TCPI_RTT), info.getLong(TCPI_BYTES_ACKED), info.getInt(TCPI_NOTSENT_BYTES));
        } catch (ChannelException closed) {
            return null;
        }
    }
}
