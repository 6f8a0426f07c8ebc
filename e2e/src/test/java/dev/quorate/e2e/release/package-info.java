/**
 * Compatibility tests: this build must open released data, run in one ensemble with each release, and keep the
 * released public names.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.e2e.release;
