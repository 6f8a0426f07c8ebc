package dev.quorate.ensemble.net.peer;

/** The type of a frame between members. The codes are part of the wire format. */
public enum FrameKind {
    HELLO(1),
    PROOF(2),
    ADOPT(3),
    MESSAGE(4),
    KEEPALIVE(5),
    DIRECTORY(6),
    REFUSAL(7),
    DURABLE_ZXID(8);

    final int code;

    FrameKind(int code) {
        this.code = code;
    }
}
