package io.holdfast.server.application;

import io.grpc.BindableService;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.server.grpc.GrpcFeature;
import io.holdfast.server.grpc.Rpc;
import io.holdfast.server.grpc.Rpc.Trait;
import io.holdfast.server.grpc.WriteHeaders;
import io.holdfast.server.member.FeatureContext;
import io.holdfast.server.member.usecase.ApplicationRecords;
import io.holdfast.server.member.usecase.DeletedApplications;
import io.holdfast.server.member.usecase.Notice;
import io.holdfast.server.service.WritePhase;
import java.util.List;

/** Installs the API for applications. */
public final class ApplicationFeature implements GrpcFeature {
  @Override
  public void install(FeatureContext context) {
    context.add(ApplicationRecords.class, new RecordPurge(context.useCases().keyValues()));
    context.add(Notice.Source.class, new ListNotices());
    FenceCheck fences = new FenceCheck(context.member());
    context.addCheck(WritePhase.ADMISSION, fences::admit);
    context.addCheck(WritePhase.CAPACITY, fences::propose);
    context.addCheck(WritePhase.MASKING, new DeletedApplications(context.member()));
    context.addCheck(WritePhase.VALIDATION, new UnfinishedDeletions(context.member()));
    context.addCheck(WritePhase.VALIDATION, new UsedLayerDeletions(context.member()));
    context.add(BindableService.class, WriteHeaders.around(new ApplicationsGrpcService(context)));
  }

  @Override
  public List<Rpc> rpcs() {
    return List.of(
        Rpc.forUsers("application/create", ApplicationsGrpc.getCreateMethod()),
        Rpc.forUsers("application/describe", ApplicationsGrpc.getDescribeMethod(), Trait.READ_ONLY),
        Rpc.forUsers("application/list", ApplicationsGrpc.getListMethod(), Trait.READ_ONLY),
        Rpc.forUsers(
            "application/coordination", ApplicationsGrpc.getCoordinationMethod(), Trait.READ_ONLY),
        Rpc.forUsers("application/promote", ApplicationsGrpc.getPromoteMethod()),
        Rpc.forUsers("application/use", ApplicationsGrpc.getUseMethod()),
        Rpc.forUsers("application/share", ApplicationsGrpc.getShareMethod()),
        Rpc.forRoot("application/delete", ApplicationsGrpc.getDeleteMethod()));
  }
}
