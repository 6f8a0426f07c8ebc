/** Fixtures for tests and for the benchmark, such as throwaway certificates. No released artifact contains them. */
@org.jspecify.annotations.NullMarked
package dev.quorate.testkit;
