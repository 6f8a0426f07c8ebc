package dev.quorate.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A test that takes {@link Seeds} as a parameter. The step {@code seeds} finds it by its tag, and gives it new seeds. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@Tag("seeded")
@ExtendWith(Seeds.Resolver.class)
public @interface SeededTest {
    /** The number of fixed seeds, which every run has. */
    int fixed();

    /** The first fixed seed. */
    long from() default 0;
}
