package io.holdfast.server.cli.snapshot;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.holdfast.api.etcdserverpb.MaintenanceGrpc;
import io.holdfast.api.etcdserverpb.SnapshotRequest;
import io.holdfast.api.etcdserverpb.SnapshotResponse;
import io.holdfast.api.internal.PlatformFiles;
import io.holdfast.server.backupfile.EtcdReader;
import io.holdfast.server.backupfile.EtcdSnapshot;
import io.holdfast.server.backupfile.SavedState;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.Channels;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.disk.Disk;
import io.holdfast.server.disk.DiskFile;
import io.holdfast.server.disk.RealDisk;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code holdfast snapshot save}: takes a backup from one member. The file appears under its name
 * only when it has arrived whole, was checked and is durable.
 */
@Command(
    name = "save",
    description = "Save a verified backup of one member to a file.",
    footer = {
      "",
      "Examples:",
      "  holdfast snapshot save backup.db",
      "  holdfast snapshot save etcd.db --format etcd",
      "  holdfast snapshot save backup.db --endpoints https://10.0.0.1:2379 \\",
      "      --cacert ca.pem --user root"
    })
final class SaveCommand implements Callable<Integer> {
  private static final int MESSAGE_BYTES_MAX = 16 << 20;
  private static final Metadata.Key<String> FORM =
      Metadata.Key.of("holdfast-snapshot-form", Metadata.ASCII_STRING_MARSHALLER);

  @Spec private CommandSpec spec;

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The output file. An existing file is replaced.")
  private Path file;

  @Option(
      names = "--format",
      paramLabel = "format",
      defaultValue = "holdfast",
      description = {
        "File format: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). `etcdutl"
            + " snapshot restore` reads the etcd format; `holdfast snapshot restore` reads"
            + " both."
      })
  private Form form;

  @Mixin private ConnectionOptions connection;

  /** The forms of the file by the name they have on the command line, and to members. */
  enum Form {
    holdfast,
    etcd
  }

  @Override
  public Integer call() throws IOException {
    Access access = connection.access();
    if (access.endpoints().size() > 1) {
      throw new ParameterException(
          spec.commandLine(),
          "a snapshot is taken from one member: specify only one in --endpoints");
    }
    Path target = file.toAbsolutePath().normalize();
    if (!Files.isDirectory(target.getParent())) {
      throw new CommandFailure(
          ExitCodes.USAGE,
          "cannot save to " + file + ": no such directory: " + target.getParent(),
          "Create the directory, or specify another FILE.");
    }
    Path part = target.resolveSibling(target.getFileName() + ".part");
    Disk disk = new RealDisk();
    try {
      Files.deleteIfExists(part);
      receive(access, form, disk, part);
      try (Progress progress = new Progress("checking", Files.size(part))) {
        SavedState saved = SavedState.of(disk, part, false, progress);
        if (form == Form.etcd && !(saved instanceof EtcdReader)) {
          throw new IOException(
              "the member sent the holdfast format. A cluster that has ever used encryption at rest has"
                  + " no etcd format: copy its keys with `etcdctl make-mirror`. Otherwise upgrade the member");
        }
        saved.read(record -> {});
      }
      PlatformFiles.move(part, target);
      disk.syncDirectory(target.getParent());
    } catch (IOException e) {
      throw new UncheckedIOException("the snapshot was not saved to " + file + ": " + reason(e), e);
    } finally {
      Files.deleteIfExists(part);
    }
    System.out.println("Snapshot saved at " + file);
    if (form == Form.etcd) {
      System.out.println(
          "Not included in the etcd format: " + String.join("; ", EtcdSnapshot.LEFT_OUT));
    }
    return 0;
  }

  private static void receive(Access access, Form form, Disk disk, Path part) throws IOException {
    Channels channels = new Channels(access);
    Metadata wanted = new Metadata();
    wanted.put(FORM, form.name());
    EventLoopGroup eventLoops = new NioEventLoopGroup(1);
    ManagedChannel channel =
        channels
            .builder(access.endpoints().get(0), eventLoops)
            .maxInboundMessageSize(MESSAGE_BYTES_MAX)
            .build();
    try {
      Iterator<SnapshotResponse> blobs =
          MaintenanceGrpc.newBlockingStub(channels.signIn(channel).apply(channel))
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(wanted))
              .snapshot(SnapshotRequest.getDefaultInstance());
      write(blobs, disk, part);
    } catch (StatusRuntimeException failure) {
      throw access.explain(Action.ofRoot("save", "a snapshot"), failure);
    } finally {
      channel.shutdownNow();
      eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  private static void write(Iterator<SnapshotResponse> blobs, Disk disk, Path part)
      throws IOException {
    try (DiskFile out = disk.open(part, Disk.Mode.CREATE);
        Progress progress = new Progress("saving", 0)) {
      long position = 0;
      while (blobs.hasNext()) {
        SnapshotResponse response = blobs.next();
        ByteBuffer blob = response.getBlob().asReadOnlyByteBuffer();
        int length = blob.remaining();
        out.write(blob, position);
        position += length;
        progress.total(position + response.getRemainingBytes());
        progress.accept(position);
      }
      out.sync();
    }
  }

  static String reason(IOException e) {
    if (e instanceof NoSuchFileException) {
      return "no such file";
    }
    if (e instanceof AccessDeniedException) {
      return e.getMessage() + ": permission denied";
    }
    if (e instanceof NotDirectoryException) {
      return e.getMessage() + " is not a directory";
    }
    return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
  }
}
