/**
 * Applies configuration changes to a running application, and records which values were rejected or
 * need a restart. The CDI and Spring libraries each implement {@link
 * io.holdfast.config.core.apply.Adapter} for their framework.
 */
package io.holdfast.config.core.apply;
