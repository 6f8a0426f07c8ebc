/** Tests of TLS and SASL logins by the tool. */
@org.jspecify.annotations.NullMarked
package dev.quorate.cli.connect;
