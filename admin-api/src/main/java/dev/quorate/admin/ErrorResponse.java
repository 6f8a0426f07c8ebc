package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The response to a command that was refused or failed.
 *
 * @param code a stable name such as {@code BadVersion}, or null if the error has none
 * @param error the cause and the remedy, for a person to read
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ErrorResponse(@MayBeAbsent @Nullable String code, String error) {}
