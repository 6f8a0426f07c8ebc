package dev.quorate.admin;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Marks a zxid or version. It is written as {@code "0x100000001"}, because many JSON readers round 64-bit numbers. */
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotationsInside
@JsonSerialize(using = FieldFormats.HexWriter.class)
@JsonDeserialize(using = FieldFormats.NumberReader.class)
@interface HexNumber {}
