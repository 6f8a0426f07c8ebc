/** The decisions of an activated leader: ordering writes, expiring sessions and driving reconfigs. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.leader;
