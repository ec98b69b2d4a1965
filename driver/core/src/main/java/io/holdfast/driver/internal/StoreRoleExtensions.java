package io.holdfast.driver.internal;

import io.holdfast.api.holdfastpb.RoleExcludeRequest;
import io.holdfast.api.holdfastpb.RoleGetRequest;
import io.holdfast.api.holdfastpb.RoleGetResponse;
import io.holdfast.api.holdfastpb.RoleGrantPrivilegesRequest;
import io.holdfast.api.holdfastpb.RoleIncludeRequest;
import io.holdfast.api.holdfastpb.RoleRevokePrivilegesRequest;
import io.holdfast.api.holdfastpb.RolesGrpc;
import io.holdfast.driver.ErrorReason;
import io.holdfast.driver.admin.Privilege;
import io.holdfast.driver.admin.RoleExtension;
import io.holdfast.driver.admin.RoleExtensions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Implements {@link RoleExtensions} with gRPC calls to the store. */
final class StoreRoleExtensions implements RoleExtensions {
  private final AdministrativeCalls calls;

  StoreRoleExtensions(AdministrativeCalls calls) {
    this.calls = calls;
  }

  @Override
  public Optional<RoleExtension> get(String name) {
    RoleGetRequest request = RoleGetRequest.newBuilder().setRole(named(name)).build();
    return AdministrativeCalls.unless(
        ErrorReason.ROLE_NOT_FOUND,
        () -> extension(calls.read("roles.extensions.get", RolesGrpc.getGetMethod(), request)));
  }

  private static RoleExtension extension(RoleGetResponse response) {
    // A later release may have privileges that this driver has no name for.
    Set<Privilege> privileges =
        Arrays.stream(Privilege.values())
            .filter(privilege -> response.getPrivilegesList().contains(wire(privilege)))
            .collect(Collectors.toSet());
    return new RoleExtension(response.getIncludesList(), privileges, response.getForGuests());
  }

  @Override
  public void include(String name, String included) {
    calls.change(
        "roles.extensions.include",
        RolesGrpc.getIncludeMethod(),
        RoleIncludeRequest.newBuilder().setRole(named(name)).setIncluded(named(included)).build());
  }

  @Override
  public void exclude(String name, String included) {
    calls.change(
        "roles.extensions.exclude",
        RolesGrpc.getExcludeMethod(),
        RoleExcludeRequest.newBuilder().setRole(named(name)).setIncluded(named(included)).build());
  }

  @Override
  public void grantPrivileges(String name, Set<Privilege> privileges) {
    calls.change(
        "roles.extensions.grantPrivileges",
        RolesGrpc.getGrantPrivilegesMethod(),
        RoleGrantPrivilegesRequest.newBuilder()
            .setRole(named(name))
            .addAllPrivileges(wire(privileges))
            .build());
  }

  @Override
  public void revokePrivileges(String name, Set<Privilege> privileges) {
    calls.change(
        "roles.extensions.revokePrivileges",
        RolesGrpc.getRevokePrivilegesMethod(),
        RoleRevokePrivilegesRequest.newBuilder()
            .setRole(named(name))
            .addAllPrivileges(wire(privileges))
            .build());
  }

  private static String named(String name) {
    return AdministrativeCalls.named("role", name);
  }

  private static List<io.holdfast.api.holdfastpb.Privilege> wire(Set<Privilege> privileges) {
    return privileges.stream().map(StoreRoleExtensions::wire).sorted().toList();
  }

  private static io.holdfast.api.holdfastpb.Privilege wire(Privilege privilege) {
    return io.holdfast.api.holdfastpb.Privilege.valueOf(privilege.name());
  }
}
