package dev.quorate.bench.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrpcChannelTest {
    private static final String RESET_OF_STREAM_1 = "000004 03 00 00000001";
    private static final String END_OF_STREAM_1 = "000000 01 05 00000001";
    private static final String END_OF_STREAM_3 = "000000 01 05 00000003";

    @Test
    void resetWithoutAnErrorKeepsTheConnection() throws IOException {
        assertThat(endedStreams(END_OF_STREAM_1 + RESET_OF_STREAM_1 + "00000000" + END_OF_STREAM_3))
                .containsExactly(1, 3);
    }

    @Test
    void resetWithAnErrorNamesIt() {
        assertThatThrownBy(() -> endedStreams(RESET_OF_STREAM_1 + "00000007" + END_OF_STREAM_3))
                .hasMessageContaining("error 7");
    }

    /** Receives the frames until stream 3 has ended. */
    private static List<Integer> endedStreams(String frames) throws IOException {
        var ended = new ArrayList<Integer>();
        var listener = new GrpcChannel.Listener() {
            @Override
            public void onMessage(int stream) {}

            @Override
            public void onEnd(int stream) {
                ended.add(stream);
            }
        };
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var selector = Selector.open();
                var channel = new GrpcChannel((InetSocketAddress) server.getLocalSocketAddress(), selector, "", 1024);
                var peer = server.accept()) {
            peer.getOutputStream().write(HexFormat.of().parseHex(frames.replace(" ", "")));
            while (!ended.contains(3)) {
                selector.select();
                selector.selectedKeys().clear();
                channel.read(listener);
            }
        }
        return ended;
    }
}
