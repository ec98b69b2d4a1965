/**
 * The program: its command line, its settings, and how a member and the framework begin and end
 * together. {@link io.holdfast.server.app.Main} is the entry.
 *
 * <p>The main thread boots the framework while another one opens the member.
 */
package io.holdfast.server.app;
