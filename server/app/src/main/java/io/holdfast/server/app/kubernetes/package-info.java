/**
 * What a member needs as the pod of a StatefulSet: the one request that it sends to the Kubernetes
 * API, on the caller's thread, and the handling of SIGTERM, on the JVM's signal thread.
 */
package io.holdfast.server.app.kubernetes;
