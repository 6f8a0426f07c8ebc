/** Tests of the commands that use the admin ports. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.operate;
