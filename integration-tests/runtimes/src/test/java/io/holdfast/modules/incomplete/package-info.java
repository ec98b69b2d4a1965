/** A web module that CDI refuses to deploy. */
package io.holdfast.modules.incomplete;
