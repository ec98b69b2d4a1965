package io.holdfast.server.grpc;

import io.grpc.MethodDescriptor;
import io.holdfast.api.etcdserverpb.KVGrpc;
import io.holdfast.server.auth.Privilege;
import io.holdfast.server.member.ServerFeature;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An RPC of a feature, and who may call it.
 *
 * @param path its route in the JSON gateway, below {@code /v3/holdfast/}
 */
public record Rpc(
    String path,
    MethodDescriptor<?, ?> method,
    AuthRules.Rule rule,
    Optional<Privilege> privilege,
    Set<Trait> traits) {
  /** An optional property of an RPC. */
  public enum Trait {
    /** A read-only member also serves this RPC. */
    READ_ONLY,
    /**
     * The member that receives this RPC writes its audit record. This is needed for an RPC whose
     * caller is not recorded in any Raft log entry.
     */
    AUDITED_ON_ARRIVAL
  }

  /** The RPCs of all registered features. */
  public static final List<Rpc> ALL =
      ServerFeature.all().stream()
          .flatMap(one -> one instanceof GrpcFeature grpc ? grpc.rpcs().stream() : Stream.empty())
          .toList();

  private static final Set<String> WRITES =
      Stream.concat(
              Stream.of(
                  KVGrpc.getPutMethod(), KVGrpc.getDeleteRangeMethod(), KVGrpc.getTxnMethod()),
              ALL.stream()
                  .filter(rpc -> !rpc.traits.contains(Trait.READ_ONLY))
                  .filter(rpc -> !rpc.privilege.equals(Optional.of(Privilege.AUDIT)))
                  .map(Rpc::method))
          .map(MethodDescriptor::getFullMethodName)
          .collect(Collectors.toUnmodifiableSet());

  /**
   * Whether a call whose response can be large may have changed something. Such a response must not
   * be refused with an error that invites a retry.
   */
  public static boolean mayWrite(MethodDescriptor<?, ?> method) {
    return WRITES.contains(method.getFullMethodName());
  }

  public static Rpc forUsers(String path, MethodDescriptor<?, ?> method, Trait... traits) {
    return new Rpc(path, method, AuthRules.Rule.USER, Optional.empty(), Set.of(traits));
  }

  public static Rpc forRoot(String path, MethodDescriptor<?, ?> method, Trait... traits) {
    return new Rpc(path, method, AuthRules.Rule.ROOT, Optional.empty(), Set.of(traits));
  }

  public static Rpc forPrivilege(Privilege privilege, String path, MethodDescriptor<?, ?> method) {
    return new Rpc(path, method, AuthRules.Rule.PRIVILEGE, Optional.of(privilege), Set.of());
  }

  static Set<String> namesWith(Trait trait) {
    return ALL.stream()
        .filter(rpc -> rpc.traits.contains(trait))
        .map(rpc -> rpc.method.getFullMethodName())
        .collect(Collectors.toUnmodifiableSet());
  }
}
