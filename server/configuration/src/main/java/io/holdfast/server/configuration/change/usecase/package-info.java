/**
 * The use cases of drafts, rollouts and approval rules, and the leader's task that advances
 * rollouts (docs/adr/0060). Each change of a rollout's state is prepared on a worker thread and
 * written as one transaction. The thread that applies Raft entries notes which keys have changed,
 * and a timer thread checks which rollouts and deadlines need action.
 */
package io.holdfast.server.configuration.change.usecase;
