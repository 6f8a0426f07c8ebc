/** Generates the CRD and its reference page, and checks that the committed copies are current. */
@NullMarked
package dev.quorate.crds;

import org.jspecify.annotations.NullMarked;
