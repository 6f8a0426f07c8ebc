/** Executes planned steps against the API server and the members' admin API. It makes no planning decisions. */
@NullMarked
package dev.quorate.operator.act;

import org.jspecify.annotations.NullMarked;
