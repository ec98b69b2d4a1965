/** The EJB module. */
package io.holdfast.modules.stock;
