package dev.quorate.operator.status;

/** An Event about an Ensemble. Warnings often page someone. */
public record Notice(boolean warning, String reason, String message) {}
