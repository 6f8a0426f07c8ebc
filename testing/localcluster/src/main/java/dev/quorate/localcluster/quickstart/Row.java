package dev.quorate.localcluster.quickstart;

/**
 * One member's row in the quickstart's table.
 *
 * @param pod the Pod's name
 * @param role the role that the member reports, or why it reports none
 * @param zxid its last logged zxid; empty if unknown
 * @param ready whether the Pod is Ready
 */
record Row(String pod, String role, String zxid, boolean ready) {
    static final String FORMAT = "%-20s %-12s %-20s %s";
    static final String HEAD = FORMAT.formatted("MEMBER", "ROLE", "LAST ZXID", "READY");

    String line() {
        return FORMAT.formatted(pod, role, zxid, ready ? "yes" : "no");
    }

    /** True if the member itself reported this row. */
    boolean answers() {
        return !zxid.isEmpty();
    }

    /** True if the row changed in more than its zxid, which moves with every write. */
    boolean differs(Row old) {
        return !(pod.equals(old.pod) && role.equals(old.role) && ready == old.ready);
    }
}
