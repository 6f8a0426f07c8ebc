/** End-to-end tests, and the harness that runs real member processes for them. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e;
