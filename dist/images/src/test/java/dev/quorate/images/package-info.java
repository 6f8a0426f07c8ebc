/** Tests the size, the start-up and the reproducibility of the images. */
@NullMarked
package dev.quorate.images;

import org.jspecify.annotations.NullMarked;
