package io.holdfast.server.cli.rpc;

import io.holdfast.api.holdfastpb.ApplicationInfo;
import io.holdfast.api.holdfastpb.ApplicationListRequest;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.driver.Connection;
import io.holdfast.driver.internal.ProtocolCalls;
import java.util.Set;
import java.util.stream.Collectors;

/** Asks the store which applications it knows from their keys, schemas or instances. */
public final class ApplicationNames {
  private ApplicationNames() {}

  /** Returns the names of those that the user may read. */
  public static Set<String> under(Connection store, String root) {
    ApplicationListRequest request = ApplicationListRequest.newBuilder().setPrefix(root).build();
    return store
        .unwrap(ProtocolCalls.class)
        .read("applications.List", ApplicationsGrpc.getListMethod(), request)
        .getApplicationsList()
        .stream()
        .map(ApplicationInfo::getName)
        .collect(Collectors.toSet());
  }
}
