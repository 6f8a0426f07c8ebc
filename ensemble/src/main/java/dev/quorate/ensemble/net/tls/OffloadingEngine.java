package dev.quorate.ensemble.net.tls;

import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the JDK's {@link SSLEngine} so that every incoming handshake record is processed in a delegated task, off the
 * network thread.
 *
 * <p>The JDK's engine delegates most of the work, but processes a Finished message on the calling thread. On the dialing
 * side that step includes the signature with the private key, which takes milliseconds with RSA.
 *
 * <p>It refuses to renegotiate, as ZooKeeper does. A second handshake would skip the checks of {@link TlsGate}, and
 * would let one connection keep the handshake threads busy.
 *
 * <p>It expects one whole record for each call of {@link #unwrap}, and no call while a task runs, as netty ensures.
 */
final class OffloadingEngine extends SSLEngine {
    /** The content type of a handshake record. TLS 1.3 sends its later messages, such as key updates, as data. */
    private static final byte HANDSHAKE_RECORD = 0x16;

    private final SSLEngine engine;

    /** A record that was consumed and is not processed yet. */
    private volatile @Nullable ByteBuffer pending;

    private volatile boolean established;

    OffloadingEngine(SSLEngine engine) {
        this.engine = engine;
    }

    @Override
    public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length) throws SSLException {
        if (established && source.hasRemaining() && source.get(source.position()) == HANDSHAKE_RECORD) {
            throw new SSLException("TLS renegotiation is not allowed");
        }
        if (established || !source.hasRemaining() || engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
            return observe(engine.unwrap(source, targets, offset, length));
        }
        int bytes = source.remaining();
        pending = ByteBuffer.allocate(bytes).put(source).flip();
        return new SSLEngineResult(SSLEngineResult.Status.OK, HandshakeStatus.NEED_TASK, bytes, 0);
    }

    @Override
    public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target) throws SSLException {
        return observe(engine.wrap(sources, offset, length, target));
    }

    private SSLEngineResult observe(SSLEngineResult result) {
        if (result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
            established = true;
        }
        return result;
    }

    @Override
    public HandshakeStatus getHandshakeStatus() {
        return pending == null ? engine.getHandshakeStatus() : HandshakeStatus.NEED_TASK;
    }

    @Override
    public @Nullable Runnable getDelegatedTask() {
        var record = pending;
        return record == null ? engine.getDelegatedTask() : () -> process(record);
    }

    private void process(ByteBuffer record) {
        try {
            var result = observe(engine.unwrap(record, ByteBuffer.allocate(record.remaining())));
            if (record.hasRemaining() || result.bytesProduced() > 0) {
                throw new SSLException("Unexpected record during the handshake");
            }
            for (var task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
            if (engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
                established = true;
            }
        } catch (SSLException failed) {
            throw new UncheckedIOException(failed);
        } finally {
            pending = null;
        }
    }

    @Override
    public void closeInbound() throws SSLException {
        engine.closeInbound();
    }

    @Override
    public boolean isInboundDone() {
        return engine.isInboundDone();
    }

    @Override
    public void closeOutbound() {
        engine.closeOutbound();
    }

    @Override
    public boolean isOutboundDone() {
        return engine.isOutboundDone();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return engine.getSupportedCipherSuites();
    }

    @Override
    public String[] getEnabledCipherSuites() {
        return engine.getEnabledCipherSuites();
    }

    @Override
    public void setEnabledCipherSuites(String[] suites) {
        engine.setEnabledCipherSuites(suites);
    }

    @Override
    public String[] getSupportedProtocols() {
        return engine.getSupportedProtocols();
    }

    @Override
    public String[] getEnabledProtocols() {
        return engine.getEnabledProtocols();
    }

    @Override
    public void setEnabledProtocols(String[] protocols) {
        engine.setEnabledProtocols(protocols);
    }

    @Override
    public SSLSession getSession() {
        return engine.getSession();
    }

    @Override
    public void beginHandshake() throws SSLException {
        engine.beginHandshake();
    }

    @Override
    public void setUseClientMode(boolean mode) {
        engine.setUseClientMode(mode);
    }

    @Override
    public boolean getUseClientMode() {
        return engine.getUseClientMode();
    }

    @Override
    public void setNeedClientAuth(boolean need) {
        engine.setNeedClientAuth(need);
    }

    @Override
    public boolean getNeedClientAuth() {
        return engine.getNeedClientAuth();
    }

    @Override
    public void setWantClientAuth(boolean want) {
        engine.setWantClientAuth(want);
    }

    @Override
    public boolean getWantClientAuth() {
        return engine.getWantClientAuth();
    }

    @Override
    public void setEnableSessionCreation(boolean enable) {
        engine.setEnableSessionCreation(enable);
    }

    @Override
    public boolean getEnableSessionCreation() {
        return engine.getEnableSessionCreation();
    }
}
