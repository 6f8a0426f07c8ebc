/** Logging support: rate limiting and escaping of untrusted text. Depends on no other package of the server. */
package dev.quorate.ensemble.logging;
