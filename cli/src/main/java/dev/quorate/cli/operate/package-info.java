/** The commands that inspect and change an ensemble through its members' admin ports. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.operate;
