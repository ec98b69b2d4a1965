package io.holdfast.server.tenant;

import io.holdfast.server.auth.Tenant;
import io.holdfast.server.ops.MetricFamilies;
import java.util.List;

/**
 * A tenant's usage, and its requests to this member since the member started.
 *
 * @param leases the number of leases that this member granted
 * @param refusalsTotal the number of requests that exceeded a quota
 */
public record TenantStats(
    Tenant tenant,
    long keys,
    long bytes,
    long watches,
    long leases,
    long requestsTotal,
    long refusalsTotal) {
  /** Adds the metrics of each tenant; none without tenants. */
  public static void addTo(MetricFamilies families, List<TenantStats> tenants) {
    if (tenants.isEmpty()) {
      return;
    }
    MetricFamilies.Rows<TenantStats> rows =
        families.by("tenant", tenants, stats -> stats.tenant().name());
    rows.gauge("holdfast_tenant_keys", "Number of the tenant's live keys.", TenantStats::keys);
    rows.gauge(
        "holdfast_tenant_bytes",
        "Size of the tenant's live keys and values, in bytes.",
        TenantStats::bytes);
    rows.gauge(
        "holdfast_tenant_watches",
        "Number of the tenant's watches on this member.",
        TenantStats::watches);
    rows.gauge(
        "holdfast_tenant_leases",
        "Number of the tenant's leases granted by this member.",
        TenantStats::leases);
    rows.counter(
        "holdfast_tenant_requests_total",
        "Total number of requests for the tenant's keys.",
        TenantStats::requestsTotal);
    rows.counter(
        "holdfast_tenant_refusals_total",
        "Total number of the tenant's requests rejected by a quota.",
        TenantStats::refusalsTotal);
  }
}
