/** The release guard: data, peers and public names of the previous release must keep working. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.release;
