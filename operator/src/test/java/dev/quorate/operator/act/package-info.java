/** Tests the execution of steps against a stub API server and stub members. */
@NullMarked
package dev.quorate.operator.act;

import org.jspecify.annotations.NullMarked;
