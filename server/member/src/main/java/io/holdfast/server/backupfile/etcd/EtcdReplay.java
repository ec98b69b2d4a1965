package io.holdfast.server.backupfile.etcd;

import io.holdfast.server.apply.Applier;
import io.holdfast.server.apply.ApplyObserver;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandFormat;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.apply.PendingRequests;
import io.holdfast.server.apply.Precondition;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.TokenBook;
import io.holdfast.server.backend.Backend;
import io.holdfast.server.backupfile.etcd.wire.WalRequest;
import io.holdfast.server.lease.Lessor;
import io.holdfast.server.mvcc.MvccStore;
import io.holdfast.server.raft.log.Entry;
import io.holdfast.server.raft.log.EntryType;
import io.holdfast.server.undo.Annotation;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Applies the changes in etcd's WAL to a store that was imported from etcd's database file. It uses
 * Holdfast's normal applier, which handles a request as etcd does.
 *
 * <p>Where the two could differ, it does not guess: the replay fails if a request is refused for a
 * reason that etcd may not have had.
 */
public final class EtcdReplay {
  private static final int CHANGES_PER_COMMIT = 1_000;

  private final Backend backend;
  private final Applier applier;
  private Caller caller = Caller.ANONYMOUS;
  private Command command;
  private boolean refused;
  private long index;

  /**
   * Prepares to apply the entries of etcd's WAL to data imported from etcd's database file.
   *
   * @param backend the storage that holds the imported data
   * @param store the key-value store on that backend; nothing else may use it
   * @param leases the leases, loaded from the backend's lease bucket
   */
  public EtcdReplay(Backend backend, MvccStore store, Lessor leases) {
    this.backend = backend;
    this.index = backend.appliedIndex();
    CommandFormat format = new Logged();
    this.applier =
        new Applier(
            backend,
            store,
            leases,
            new TokenBook(1),
            format,
            new PendingRequests(format, 1, 0, 1),
            () -> 0,
            snapshot -> {
              throw new IllegalStateException("no snapshot comes in a replay");
            });
    applier.observe(
        new ApplyObserver() {
          @Override
          public void executed(Command executed, boolean wasRefused, long nanos) {
            refused = wasRefused;
          }
        });
  }

  /**
   * Applies all changes, leaving the backend's applied index unchanged.
   *
   * @throws IOException if a change is unknown, or cannot be repeated with certainty
   */
  public void run(EtcdLog log) throws IOException {
    long appliedIndex = backend.appliedIndex();
    long appliedTerm = backend.appliedTerm();
    log.forEach(
        request -> {
          read(request);
          if (command != null) {
            applier.apply(List.of(new Entry(++index, appliedTerm, EntryType.NORMAL, request)));
            requireCertain();
          }
          if (index % CHANGES_PER_COMMIT == 0) {
            backend.commit(appliedIndex, appliedTerm);
          }
        });
    backend.commit(appliedIndex, appliedTerm);
  }

  private void requireCertain() throws IOException {
    boolean uncertain = false;
    if (command instanceof Command.UserAdd add) {
      uncertain = !refused && !add.noPassword() && add.passwordHash().isEmpty();
    } else if (command instanceof Command.UserChangePassword change) {
      uncertain = !refused && change.passwordHash().isEmpty();
    } else if (command instanceof Command.Txn txn) {
      uncertain = refused && (readsMuch(txn) || isAskedMore(txn) && !applier.auth().isRoot(caller));
    } else if (command instanceof Command.DeleteRange deletion) {
      uncertain = refused && deletion.previousWanted();
    } else if (command instanceof Command.LeaseRevoke) {
      uncertain = refused && caller instanceof Caller.Anonymous;
    }
    if (uncertain) {
      throw new IOException(
          "etcd's WAL has a change that only etcd can apply ("
              + command.getClass().getSimpleName()
              + ")");
    }
  }

  /**
   * Returns whether Holdfast may deny a transaction that etcd allowed, because it checks more
   * permissions. There are two such cases. Older etcd versions do not check nested transactions.
   * And for a put with a lease, no etcd version checks the other keys attached to that lease.
   */
  private static boolean isAskedMore(Command.Txn txn) {
    return operations(txn)
        .anyMatch(
            operation ->
                operation instanceof Command.Txn
                    || operation instanceof Command.Put put && put.leaseId() != 0);
  }

  /** Whether a transaction may exceed Holdfast's limit on how much a write can read. */
  private static boolean readsMuch(Command.Txn txn) {
    return txn.compares().stream().anyMatch(compare -> !compare.range().isSingle())
        || operations(txn)
            .anyMatch(
                operation ->
                    operation instanceof Command.Txn nested && readsMuch(nested)
                        || operation instanceof Command.DeleteRange deletion
                            && deletion.previousWanted());
  }

  private static Stream<Operation> operations(Command.Txn txn) {
    return Stream.concat(txn.success().stream(), txn.failure().stream());
  }

  private void read(byte[] bytes) throws IOException {
    WalRequest request = EtcdMessages.parse(WalRequest.parser(), bytes, EtcdRequests.PART);
    caller = EtcdRequests.caller(request);
    command = EtcdRequests.command(request);
  }

  /**
   * A {@code CommandFormat} that decodes nothing. It returns the command and caller that the replay
   * has already converted from etcd's current WAL entry.
   */
  private final class Logged implements CommandFormat {
    @Override
    public byte[] encode(
        long requestId,
        Caller proposer,
        Annotation annotation,
        Precondition precondition,
        Command proposed) {
      throw new IllegalStateException("nothing is proposed in a replay");
    }

    @Override
    public Caller caller(byte[] entry) {
      return caller;
    }

    @Override
    public Precondition precondition(byte[] entry) {
      return Precondition.NONE;
    }

    @Override
    public Annotation annotation(byte[] entry) {
      return Annotation.NONE;
    }

    @Override
    public long requestId(byte[] entry) {
      return 1;
    }

    @Override
    public Command decode(byte[] entry) {
      return command;
    }
  }
}
