/**
 * What a member is told, and what it takes from the machine that it runs on: disk, time,
 * randomness, threads, the heap and the way to its peers. A simulation supplies another machine.
 */
package io.holdfast.server.member.config;
