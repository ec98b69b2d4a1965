package io.holdfast.server.audit;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.holdfast.api.holdfastpb.AuditAuthorsRequest;
import io.holdfast.api.holdfastpb.AuditAuthorsResponse;
import io.holdfast.api.holdfastpb.AuditGrpc;
import io.holdfast.api.holdfastpb.AuditReadRequest;
import io.holdfast.api.holdfastpb.AuditReadResponse;
import io.holdfast.api.holdfastpb.AuditedKeys;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.grpc.Answers;
import io.holdfast.server.grpc.Bytes;
import io.holdfast.server.grpc.Credential;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.AuthService;
import io.holdfast.server.service.Response;
import java.util.Map;
import java.util.Optional;

/** Implements the gRPC service {@code holdfastpb.Audit}. */
final class AuditGrpcService extends AuditGrpc.AuditImplBase implements AutoCloseable {
  private static final int RECORDS_MAX = 5_000;

  private final Optional<AuditTrail> trail;
  private final AuthService auth;
  private final AuditReader records = new AuditReader("holdfast-audit-reader");

  /**
   * A separate reader for author lookups, which any user may request, so that they cannot block
   * operators' audit queries.
   */
  private final AuditReader authors = new AuditReader("holdfast-audit-authors");

  /**
   * Creates the service.
   *
   * @param auth provides the header of responses
   */
  AuditGrpcService(Optional<AuditTrail> trail, AuthService auth) {
    this.trail = trail;
    this.auth = auth;
  }

  private AuditTrail trail() {
    return trail.orElseThrow(EtcdError.NO_AUDIT::asException);
  }

  @Override
  public void read(AuditReadRequest request, StreamObserver<AuditReadResponse> observer) {
    AuditQuery query = query(request);
    Context call = Context.current();
    Answers.send(
        observer,
        () ->
            auth.status()
                .thenCompose(
                    status ->
                        records
                            .search(call, () -> trail().read(query))
                            .thenApply(page -> new Response<>(status.header(), page))),
        (header, page) -> response(page).setHeader(header).build());
  }

  @Override
  public void authors(AuditAuthorsRequest request, StreamObserver<AuditAuthorsResponse> observer) {
    KeyRange key = KeyRange.of(Bytes.of(request.getKey()), Bytes.of(request.getRangeEnd()));
    Context call = Context.current();
    Answers.send(
        observer,
        () -> {
          auth.checkReadable(Credential.current().caller(), key);
          return auth.status()
              .thenCompose(
                  status ->
                      authors
                          .search(
                              call,
                              () ->
                                  trail()
                                      .authors(
                                          key, request.getFromRevision(), request.getToRevision()))
                          .thenApply(users -> new Response<>(status.header(), users)));
        },
        (header, users) -> authorsResponse(users).setHeader(header).build());
  }

  private static AuditAuthorsResponse.Builder authorsResponse(Map<Long, Author> authors) {
    AuditAuthorsResponse.Builder response = AuditAuthorsResponse.newBuilder();
    authors.forEach(
        (revision, author) -> {
          if (!author.user().isEmpty()) {
            response.putUsers(revision, author.user());
          }
          if (author.timeMillis() > 0) {
            response.putTimesMillis(revision, author.timeMillis());
          }
        });
    return response;
  }

  private static AuditQuery query(AuditReadRequest request) {
    boolean anyKey = request.getKey().isEmpty() && request.getRangeEnd().isEmpty();
    int limit = request.getLimit();
    return new AuditQuery(
        anyKey
            ? Optional.empty()
            : Optional.of(KeyRange.of(Bytes.of(request.getKey()), Bytes.of(request.getRangeEnd()))),
        request.getUser(),
        request.getSinceMillis(),
        request.getUntilMillis() == 0 ? Long.MAX_VALUE : request.getUntilMillis(),
        request.getRefusedOnly(),
        request.getSkip(),
        limit <= 0 ? RECORDS_MAX : Math.min(limit, RECORDS_MAX));
  }

  private static AuditReadResponse.Builder response(AuditPage page) {
    AuditReadResponse.Builder response = AuditReadResponse.newBuilder().setMore(page.more());
    page.records().forEach(record -> response.addRecords(message(record)));
    return response;
  }

  private static io.holdfast.api.holdfastpb.AuditRecord message(AuditRecord record) {
    io.holdfast.api.holdfastpb.AuditRecord.Builder message =
        io.holdfast.api.holdfastpb.AuditRecord.newBuilder()
            .setTimeMillis(record.origin().timeMillis())
            .setUser(record.user())
            .setByCluster(record.byCluster())
            .setAddress(record.origin().address())
            .setCall(record.origin().call())
            .addAllNames(record.names())
            .setIndex(record.index())
            .setRevision(record.revision())
            .setRefusal(record.refusal());
    for (AuditRecord.Touched touched : record.keys()) {
      message.addKeys(
          AuditedKeys.newBuilder()
              .setDeed(AuditedKeys.Deed.valueOf(touched.deed().name()))
              .setKey(ByteString.copyFrom(touched.range().start()))
              .setRangeEnd(ByteString.copyFrom(touched.range().rangeEnd()))
              .setCount(touched.count()));
    }
    return message.build();
  }

  @Override
  public void close() {
    records.close();
    authors.close();
  }
}
