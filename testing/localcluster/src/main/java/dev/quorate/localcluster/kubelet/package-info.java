/**
 * The local cluster's node, which runs Pods as processes of the real server. Each Pod gets its own loopback address,
 * directories for its volumes, and names in a shared hosts file. There are no containers, so mount paths are rewritten
 * in the server's arguments and configuration files.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.localcluster.kubelet;
