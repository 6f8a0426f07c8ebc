@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.session;
