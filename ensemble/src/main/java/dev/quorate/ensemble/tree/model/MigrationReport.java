package dev.quorate.ensemble.tree.model;

/**
 * The state of a migration, and the facts about the tree that its next step depends on.
 *
 * @param empty whether the tree has no sessions, and only the system znodes
 * @param contentDigest the digest of the sessions, and of all znodes but {@code /zookeeper/config}
 * @param sessionsWithZooKeeperPassword the sessions that were imported, or prepared for an export
 * @param sessionsNotExportable all other sessions
 */
public record MigrationReport(
        Migration migration,
        boolean empty,
        long contentDigest,
        int sessionsWithZooKeeperPassword,
        int sessionsNotExportable) {
    public static final MigrationReport NONE = new MigrationReport(Migration.NONE, true, 0, 0, 0);
}
