/** Writes the ahead-of-time cache with which the tarball's members start. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.startcache;
