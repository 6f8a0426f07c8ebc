/** Tests of the znode commands. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.znode;
