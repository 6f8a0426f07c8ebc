/**
 * TLS for the client, peer and admin ports: it loads and reloads the certificate files, and runs handshakes away from
 * the network threads. It uses the JDK's TLS provider.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.net.tls;
