/**
 * The threads and listening sockets shared by the client port, the peer transport and the HTTP port. Only this package
 * and its sub-packages use netty's channels. Network threads decode and encode, and exchange batches with the loop.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.net;
