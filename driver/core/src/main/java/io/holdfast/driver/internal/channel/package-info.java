/**
 * The connection to one member: name, socket, TLS and HTTP/2, with the corrections that the
 * transport needs. {@link io.holdfast.driver.internal.channel.ChannelFactory} is the way in; the
 * transport's threads come here.
 */
package io.holdfast.driver.internal.channel;
