/** Authenticates clients by SASL with the JDK's DIGEST-MD5 and GSSAPI mechanisms, on threads of its own. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.auth;
