/**
 * Creates, describes, lists, promotes and deletes applications (docs/adr/0100). Each operation is
 * planned on the threads of {@code ClientWork}, and a preview is that plan. Its steps then run one
 * after the other, each on the thread that completed the previous one.
 */
package io.holdfast.server.application;
