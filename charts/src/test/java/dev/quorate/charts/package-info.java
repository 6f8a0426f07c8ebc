/** Lints and renders the Helm chart, and checks the files that it copies from other modules. */
@NullMarked
package dev.quorate.charts;

import org.jspecify.annotations.NullMarked;
