/** Tests of the kubectl plugin that need no cluster. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.kube;
