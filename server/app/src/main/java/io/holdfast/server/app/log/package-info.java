/** How log lines look, where they go, and how files are set aside. Any thread logs. */
package io.holdfast.server.app.log;
