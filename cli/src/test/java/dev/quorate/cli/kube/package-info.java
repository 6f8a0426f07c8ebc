/** Tests of the connections. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.kube;
