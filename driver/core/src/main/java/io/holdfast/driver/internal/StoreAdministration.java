package io.holdfast.driver.internal;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Encryption;
import io.holdfast.driver.admin.History;
import io.holdfast.driver.admin.Leases;
import io.holdfast.driver.admin.Maintenance;
import io.holdfast.driver.admin.Members;
import io.holdfast.driver.admin.Previews;
import io.holdfast.driver.admin.Roles;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.driver.admin.Tenants;
import io.holdfast.driver.admin.Users;
import io.holdfast.driver.internal.thread.BlockingCalls;
import io.holdfast.driver.rollout.Alerts;
import io.holdfast.driver.rollout.Rollouts;

/** Implements {@link Administration} with one delegate for each area, such as members or users. */
final class StoreAdministration implements Administration {
  private final StoreMembers members;
  private final StoreMaintenance maintenance;
  private final StoreLeases leases;
  private final StoreUsers users;
  private final StoreRoles roles;
  private final StoreTenants tenants;
  private final StoreEncryption encryption;
  private final StoreSchemas schemas;
  private final StoreRollouts rollouts;
  private final StoreAlerts alerts;
  private final StoreHistory history;
  private final StorePreviews previews;

  StoreAdministration(Caller caller, Requests requests, BlockingCalls waiting) {
    AdministrativeCalls calls = new AdministrativeCalls(caller, requests, waiting);
    this.members = new StoreMembers(calls);
    this.maintenance = new StoreMaintenance(calls);
    this.leases = new StoreLeases(calls);
    this.users = new StoreUsers(calls);
    this.roles = new StoreRoles(calls);
    this.tenants = new StoreTenants(calls);
    this.encryption = new StoreEncryption(calls);
    this.schemas = new StoreSchemas(calls.withSlowReads());
    this.rollouts =
        new StoreRollouts(calls.withSlowReads(), !caller.settings().namespace().isEmpty());
    this.alerts = new StoreAlerts(calls);
    this.history = new StoreHistory(calls);
    this.previews = new StorePreviews(calls.withSlowReads());
  }

  @Override
  public Members members() {
    return members;
  }

  @Override
  public Maintenance maintenance() {
    return maintenance;
  }

  @Override
  public Leases leases() {
    return leases;
  }

  @Override
  public Users users() {
    return users;
  }

  @Override
  public Roles roles() {
    return roles;
  }

  @Override
  public Tenants tenants() {
    return tenants;
  }

  @Override
  public Encryption encryption() {
    return encryption;
  }

  @Override
  public Schemas schemas() {
    return schemas;
  }

  @Override
  public Rollouts rollouts() {
    return rollouts;
  }

  @Override
  public Alerts alerts() {
    return alerts;
  }

  @Override
  public History history() {
    return history;
  }

  @Override
  public Previews previews() {
    return previews;
  }
}
