@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.net.peer;
