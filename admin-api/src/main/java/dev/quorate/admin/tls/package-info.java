/** Reads PEM files and checks certificates, in the same way for the server and for the clients of its admin API. */
@org.jspecify.annotations.NullMarked
package dev.quorate.admin.tls;
