/**
 * Erases removed values from the files of a running member. One thread runs the erasures in turn;
 * it hands each step on the store file to the Raft loop and waits for it.
 */
package io.holdfast.server.erasure;
