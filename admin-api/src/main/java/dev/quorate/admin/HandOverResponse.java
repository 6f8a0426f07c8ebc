package dev.quorate.admin;

/** The response to {@code POST /v1/handover}, with status 202: the leader has started the hand-over. */
public record HandOverResponse(String result) {}
