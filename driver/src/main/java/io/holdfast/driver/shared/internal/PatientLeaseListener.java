package io.holdfast.driver.shared.internal;

import io.holdfast.driver.LeaseListener;

/**
 * Listens to a lease that guards nothing, such as that of an instance report. It is lost only when
 * the store says so: renewals go on after its deadline, because the store may have kept it.
 */
@FunctionalInterface
public interface PatientLeaseListener extends LeaseListener {}
