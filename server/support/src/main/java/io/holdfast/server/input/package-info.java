/**
 * What people and other programs write for a member, as they write it: lists with a comma too many,
 * URLs with every host name that resolves. Whatever reads settings, requests or peers' addresses
 * reads them through here.
 *
 * <p>No shared state: any thread may call, but what reads a file blocks.
 */
package io.holdfast.server.input;
