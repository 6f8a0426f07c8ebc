/**
 * Builds the container images of the server and the operator. Each holds a minimal Java runtime, the jars and a class
 * data sharing archive. The same sources produce identical images.
 */
@NullMarked
package dev.quorate.images;

import org.jspecify.annotations.NullMarked;
