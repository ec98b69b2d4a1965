package io.holdfast.driver.shared.internal;

import io.holdfast.driver.LeaseListener;

/**
 * Marks the listener of a lease that protects no lock, such as that of an instance's status report.
 * Such a lease is lost only when the store says so: the driver keeps renewing it after its
 * deadline, because the store may have kept it.
 */
@FunctionalInterface
public interface PatientLeaseListener extends LeaseListener {}
