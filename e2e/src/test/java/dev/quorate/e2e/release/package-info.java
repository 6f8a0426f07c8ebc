/**
 * Compatibility tests: this build must open released data, run in one ensemble with the last release, and
 * behave as that does.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.release;
