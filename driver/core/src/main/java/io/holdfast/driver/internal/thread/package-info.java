/** The driver's own threads, and how a caller waits for what they bring. Any thread comes here. */
package io.holdfast.driver.internal.thread;
