package dev.quorate.cli.command;

import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the name of a file. It refuses {@code -}, by which users mean standard input or output. */
public final class FileArgument implements ITypeConverter<Path> {
    public static final String DASH = "-";
    public static final String DASH_REFUSED =
            "'-' does not stand for standard input or output here: name a file, or ./- for one of that name";

    /** For an option that reads standard input for {@code -}. */
    public static final class OrDash implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            return Path.of(text);
        }
    }

    @Override
    public Path convert(String text) {
        if (text.equals(DASH)) {
            throw new TypeConversionException(DASH_REFUSED);
        }
        return Path.of(text);
    }
}
