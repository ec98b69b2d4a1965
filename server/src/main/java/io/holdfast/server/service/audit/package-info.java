/** Who did what: what is noted, where, and how it is asked for. Any thread. */
package io.holdfast.server.service.audit;
