/** What {@code kubectl quorate} adds: connections by an Ensemble's name, and commands that edit the Ensemble. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.kube;
