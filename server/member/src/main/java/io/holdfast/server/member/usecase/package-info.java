/**
 * The third stage: what clients and operators ask, a class for each group of calls, and what these
 * share among themselves.
 *
 * <p>Any thread may call and nothing blocks: what takes long goes to a worker, answers come on the
 * loop thread.
 */
package io.holdfast.server.member.usecase;
