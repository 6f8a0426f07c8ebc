/**
 * The Java model of the {@code Ensemble} resource, {@code quorate.dev/v1alpha1}. A test generates the
 * CustomResourceDefinition in this jar from these classes, so other programs can use either.
 */
@NullMarked
package dev.quorate.crds;

import org.jspecify.annotations.NullMarked;
