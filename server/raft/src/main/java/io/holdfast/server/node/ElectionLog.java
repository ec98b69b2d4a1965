package io.holdfast.server.node;

import io.holdfast.server.node.port.Clock;
import io.holdfast.server.raft.Input;
import io.holdfast.server.raft.RaftStatus;
import io.holdfast.server.raft.Ready;
import io.holdfast.server.raft.Role;
import io.holdfast.server.raft.message.Message;
import io.holdfast.server.raft.message.RequestPreVoteResponse;
import io.holdfast.server.raft.message.RequestVote;
import io.holdfast.server.raft.message.TimeoutNow;
import java.util.function.Consumer;

/** Logs elections, votes, and changes of leader and role, with their causes. Within turns. */
final class ElectionLog {
  private static final System.Logger LOGGER = System.getLogger(ElectionLog.class.getName());
  private static final int LINES_PER_MINUTE = 20;

  private final Clock clock;
  private final BurstLog log;
  private long termWithLeader;
  private long termWithVote;

  ElectionLog(Clock clock) {
    this(clock, line -> LOGGER.log(System.Logger.Level.INFO, line));
  }

  ElectionLog(Clock clock, Consumer<String> lines) {
    this.clock = clock;
    this.log = new BurstLog(lines, LINES_PER_MINUTE);
  }

  void ticked(long nowNanos) {
    log.tick(nowNanos);
  }

  /** Logs what a step of the core has changed. */
  void stepped(Input timed, RaftStatus before, Ready ready) {
    RaftStatus after = ready.status();
    Input input = timed instanceof Input.At at ? at.input() : timed;
    if (after.leaderId() != before.leaderId()
        || after.term() != before.term()
        || after.role() != before.role()) {
      changed(input, before, after);
    }
    if (input instanceof Input.Receive received
        && received.message() instanceof RequestVote request
        && request.term() > termWithVote
        && ready.hardState().filter(state -> state.vote() == request.from()).isPresent()) {
      termWithVote = after.term();
      log(after, "voted for " + id(request.from()) + " at term " + after.term());
    }
  }

  private void changed(Input input, RaftStatus before, RaftStatus after) {
    String cause = cause(input, before, after);
    String term = " at term " + after.term();
    if (before.isLeader()) {
      log.logAlways(line(after, "stepped down as leader of term " + before.term() + ": " + cause));
    } else if (before.hasLeader()) {
      log(
          after,
          "lost leader " + id(before.leaderId()) + " of term " + before.term() + ": " + cause);
    }
    if (after.hasLeader()) {
      leaderFound(after);
    } else if (after.role() == Role.PRE_CANDIDATE) {
      log(after, "started a pre-vote" + term + ": " + cause);
    } else if (after.role() == Role.CANDIDATE) {
      log(after, "started an election" + term + ": " + cause);
    } else if (!before.hasLeader()) {
      log(after, "is a follower without a leader" + term + ": " + cause);
    }
  }

  /** Each term's leader is always logged; only finding the same one again is limited. */
  private void leaderFound(RaftStatus now) {
    String event =
        (now.isLeader() ? "became leader" : "follows leader " + id(now.leaderId()))
            + " at term "
            + now.term();
    if (now.term() == termWithLeader) {
      log(now, event);
    } else {
      termWithLeader = now.term();
      log.logAlways(line(now, event));
    }
  }

  private static String cause(Input input, RaftStatus before, RaftStatus after) {
    if (input instanceof Input.Gone) {
      return "the leader's process has exited";
    }
    if (input instanceof Input.Receive received
        && (after.term() > before.term() || !before.isLeader())) {
      return cause(received.message(), before);
    }
    boolean votes = after.confState().voters().contains(after.memberId());
    if (before.isLeader()) {
      return votes
          ? "no quorum responded within the election timeout"
          : "it is no longer a voting member";
    }
    if (votes && after.confState().voters().size() == 1) {
      return "it is the only voting member";
    }
    return before.hasLeader()
        ? "no heartbeat within the election timeout"
        : "no leader within the election timeout";
  }

  private static String cause(Message message, RaftStatus before) {
    String sender = "member " + id(message.from());
    if (message instanceof TimeoutNow) {
      return sender + " transfers the leadership to this member";
    }
    if (message instanceof RequestVote request) {
      return request.leadershipTransfer()
          ? "the leadership is transferred to " + sender
          : sender + " started an election at term " + request.term();
    }
    if (message instanceof RequestPreVoteResponse response && response.granted()) {
      return "a quorum granted its pre-vote";
    }
    return message.term() > before.term()
        ? sender + " is at term " + message.term()
        : "a quorum refused to vote for it";
  }

  private void log(RaftStatus now, String event) {
    log.log(line(now, event), clock.nanoTime());
  }

  private static String line(RaftStatus now, String event) {
    return "member " + id(now.memberId()) + " " + event;
  }

  private static String id(long memberId) {
    return Long.toHexString(memberId);
  }
}
