/** A web module that fails after CDI has validated it. */
package io.holdfast.modules.failing;
