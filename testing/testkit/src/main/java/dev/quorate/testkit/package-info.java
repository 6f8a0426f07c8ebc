/** Fixtures for tests, the benchmark and the quickstart. No released artifact contains them. */
@org.jspecify.annotations.NullMarked
package dev.quorate.testkit;
