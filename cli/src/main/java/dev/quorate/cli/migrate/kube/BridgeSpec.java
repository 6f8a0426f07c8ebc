package dev.quorate.cli.migrate.kube;

import org.jspecify.annotations.Nullable;

/**
 * The image, the memory and the Secrets of the migration Job's Pod. Its other settings are copied from a member.
 *
 * @param tlsSecret the Secret with a certificate for ZooKeeper's quorum port
 * @param tlsPasswordSecret the Secret with the passwords, if that one holds key stores
 * @param jaasSecret the Secret with the login for ZooKeeper's quorum SASL
 */
record BridgeSpec(
        String image,
        long memoryBytes,
        @Nullable String tlsSecret,
        @Nullable String tlsPasswordSecret,
        @Nullable String jaasSecret) {}
