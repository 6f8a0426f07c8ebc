package dev.quorate.ensemble.net.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/** Tells from the first bytes of an accepted connection whether it uses TLS, then leaves the pipeline. */
final class TlsDetector extends ByteToMessageDecoder {
    private final TlsGate gate;
    private final PortMode mode;
    private final Supplier<SSLEngine> engines;
    private boolean detected;

    TlsDetector(TlsGate gate, PortMode mode, Supplier<SSLEngine> engines) {
        this.gate = gate;
        this.mode = mode;
        this.engines = engines;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (detected || in.readableBytes() < Short.BYTES) {
            return;
        }
        if (in.getUnsignedShort(in.readerIndex()) == PortTls.HANDSHAKE_START) {
            detected = true;
            context.executor().execute(() -> startUnlessClosed(context));
            return;
        }
        if (mode == PortMode.BOTH) {
            gate.open();
        } else {
            in.skipBytes(in.readableBytes());
            gate.fail("it sent plain text, but this port accepts only TLS");
        }
        context.pipeline().remove(this);
    }

    /** A client that gave up in the backlog has its FIN right behind its hello, and the gate has closed it by now. */
    private void startUnlessClosed(ChannelHandlerContext context) {
        if (context.channel().isOpen()) {
            gate.startHandshake(engines.get());
            context.pipeline().remove(this);
        }
    }
}
