/** Issues throwaway certificates for tests and for the benchmark. No released artifact contains this package. */
@org.jspecify.annotations.NullMarked
package dev.quorate.testca;
