/** The server on other platforms than that of the other tests: hosts without IPv4, and arm64. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.platform;
