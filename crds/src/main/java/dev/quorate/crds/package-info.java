/**
 * The Java model of the {@code Ensemble} and {@code EnsembleBackup} resources, {@code quorate.dev/v1alpha1}. A test
 * generates the CustomResourceDefinitions in this jar from these classes, so other programs can use the classes or the
 * definitions.
 *
 * <p>Set fields through the builders and {@code toBuilder()}: a record's
 * canonical constructor changes whenever a field is added. The builders are generated. One that starts empty has null
 * in every field, and does not check that the required ones are set.
 */
@NullMarked
package dev.quorate.crds;

import org.jspecify.annotations.NullMarked;
