/**
 * The Java model of the {@code Ensemble} and {@code EnsembleBackup} resources, {@code quorate.dev/v1alpha1}. A test
 * generates the CustomResourceDefinitions in this jar from these classes, so other programs can use the classes or the
 * definitions.
 */
@NullMarked
package dev.quorate.crds;

import org.jspecify.annotations.NullMarked;
