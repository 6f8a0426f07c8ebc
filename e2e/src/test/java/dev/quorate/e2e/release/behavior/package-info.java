/** Runs the same cases against the last release and this build, and compares what a script would see. */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.release.behavior;
