/** The first web module. */
package io.holdfast.modules.front;
