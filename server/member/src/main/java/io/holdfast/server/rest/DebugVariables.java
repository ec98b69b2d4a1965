package io.holdfast.server.rest;

import com.sun.management.UnixOperatingSystemMXBean;
import io.holdfast.server.service.MaintenanceService;
import io.holdfast.server.service.MemberStatus;
import io.holdfast.server.service.Response;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * {@code /debug/vars}, which scripts ask for a member's place in Raft. The command line, which etcd
 * shows there too, is nobody's business.
 */
final class DebugVariables {
  private final Supplier<Optional<MaintenanceService>> maintenance;

  DebugVariables(Supplier<Optional<MaintenanceService>> maintenance) {
    this.maintenance = maintenance;
  }

  void addTo(Router router) {
    router.get("/debug/vars").handler(this::show);
  }

  private void show(RoutingContext call) {
    JsonObject variables = new JsonObject();
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      variables.put("file_descriptor_limit", system.getMaxFileDescriptorCount());
    }
    // etcd shows null, too, as long as it has no status.
    variables.put(
        "raft.status", maintenance.get().map(known -> raftStatus(known.status())).orElse(null));
    call.response()
        .putHeader("Content-Type", "application/json; charset=utf-8")
        .end(variables.encode());
  }

  private static JsonObject raftStatus(Response<MemberStatus> status) {
    long id = status.header().memberId();
    MemberStatus member = status.body();
    return new JsonObject()
        .put("id", Long.toHexString(id))
        .put("term", member.raftTerm())
        .put("commit", member.raftIndex())
        .put("lead", Long.toHexString(member.leaderId()))
        .put("raftState", member.leaderId() == id ? "StateLeader" : "StateFollower")
        .put("applied", member.raftAppliedIndex());
  }
}
