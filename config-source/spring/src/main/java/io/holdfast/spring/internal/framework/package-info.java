/** The only package that uses non-public parts of Spring. Each is probed when a context starts. */
package io.holdfast.spring.internal.framework;
