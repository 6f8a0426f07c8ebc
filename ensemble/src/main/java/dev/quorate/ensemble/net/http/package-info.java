/** A minimal HTTP server for the admin port. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.net.http;
