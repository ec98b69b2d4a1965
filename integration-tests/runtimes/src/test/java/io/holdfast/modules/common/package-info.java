/** The JAR in the library directory of the enterprise application. */
package io.holdfast.modules.common;
