/** The decisions of an activated leader: ordering writes, deleting empty containers and driving reconfigs. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.member.leader;
