package dev.quorate.ensemble.logging;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Client-supplied text is escaped and truncated before it reaches a log line. */
class LogTextTest {
    @Test
    void lineBreaksQuotesAndControlCharactersAreEscaped() {
        assertThat(LogText.quote("a\r\nWARN \"b\"\\" + (char) 0x1b + (char) 0x2028))
                .isEqualTo("\"a\\u000d\\u000aWARN \\\"b\\\"\\\\\\u001b\\u2028\"");
    }

    @Test
    void longTextIsTruncated() {
        String longest = "x".repeat(LogText.MAX_CHARS);
        assertThat(LogText.quote(longest)).isEqualTo('"' + longest + '"');
        assertThat(LogText.quote(longest + "y")).isEqualTo('"' + longest + "\"... (201 characters)");
    }

    @Test
    void nullIsNotQuoted() {
        assertThat(LogText.quote(null)).isEqualTo("null");
    }
}
