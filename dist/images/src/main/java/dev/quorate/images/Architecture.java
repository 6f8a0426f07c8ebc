package dev.quorate.images;

/** A CPU architecture for which images are built. */
enum Architecture {
    AMD64("amd64", "x86_64"),
    ARM64("arm64", "aarch_64");

    private final String ociName;
    private final String nettyName;

    Architecture(String ociName, String nettyName) {
        this.ociName = ociName;
        this.nettyName = nettyName;
    }

    static Architecture ofThisMachine() {
        return System.getProperty("os.arch").equals("aarch64") ? ARM64 : AMD64;
    }

    Architecture other() {
        return this == AMD64 ? ARM64 : AMD64;
    }

    String ociName() {
        return ociName;
    }

    /** Returns the suffix of Netty's native libraries. */
    String nettyName() {
        return nettyName;
    }
}
