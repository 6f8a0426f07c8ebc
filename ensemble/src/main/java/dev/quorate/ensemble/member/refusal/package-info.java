/** Why a member refuses, delays or disconnects clients: the causes, their log lines, and their counts. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.refusal;
