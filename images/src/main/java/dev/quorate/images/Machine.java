package dev.quorate.images;

/** Reports the CPU architecture of the build machine. An image's runtime and class archive work only on that one. */
final class Machine {
    private Machine() {}

    static boolean isArm() {
        return System.getProperty("os.arch").equals("aarch64");
    }

    /** Returns the OCI name of the architecture. */
    static String architecture() {
        return isArm() ? "arm64" : "amd64";
    }
}
