/**
 * Creates, describes, lists, promotes and deletes applications (docs/adr/0100). Each operation is
 * first planned on the threads of {@code ClientWork}; a preview returns that plan. Its writes then
 * run in order, each on the thread that completed the previous one.
 */
package io.holdfast.server.configuration.manage;
