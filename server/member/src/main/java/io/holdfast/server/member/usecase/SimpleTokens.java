package io.holdfast.server.member.usecase;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.CommandResult;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.IssuedToken;
import io.holdfast.server.auth.Token;
import io.holdfast.server.auth.TokenBook;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.member.replica.CommandPath;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.service.Response;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Tokens that say nothing by themselves: members are told of each through the log. */
public final class SimpleTokens implements Tokens {
  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final int SECRET_LETTERS = 16;

  private final MemberContext member;
  private final CommandPath commands;
  private final TokenBook book;

  /** By user, the token that {@link #share} has last returned. It may have ended. */
  private final Map<String, String> shared = new ConcurrentHashMap<>();

  public SimpleTokens(MemberContext member, CommandPath commands, TokenBook book) {
    this.member = member;
    this.commands = commands;
    this.book = book;
  }

  @Override
  public CompletionStage<Response<String>> assign(String user, long checkedRevision) {
    String secret = secret();
    return commands.execute(
        Caller.ANONYMOUS,
        new Command.Authenticate(user, Token.digest(secret), checkedRevision),
        done -> new Token(secret, ((CommandResult.Authenticate) done).index()).text());
  }

  /** The revision is read last, so that an old password never gets the token of a newer one. */
  @Override
  public CompletionStage<Response<String>> share(String user, long checkedRevision) {
    String known = shared.get(user);
    if (known != null
        && userOf(known).isPresent()
        && member.applier().auth().revision() == checkedRevision) {
      return CompletableFuture.completedStage(new Response<>(member.header(), known));
    }
    return assign(user, checkedRevision)
        .thenApply(
            assigned -> {
              if (shared.put(user, assigned.body()) == null) {
                shared.keySet().retainAll(member.applier().auth().users().keySet());
              }
              return assigned;
            });
  }

  private Optional<String> userOf(String token) {
    return Token.parse(token).flatMap(known -> book.use(known.key(), member.nanoTime()));
  }

  private String secret() {
    StringBuilder letters = new StringBuilder(SECRET_LETTERS);
    for (int i = 0; i < SECRET_LETTERS; i++) {
      letters.append(LETTERS.charAt(member.environment().random().nextInt(LETTERS.length())));
    }
    return letters.toString();
  }

  /** The revision is read first: a user who changes meanwhile is refused as of an old one. */
  @Override
  public Caller recognize(String token) {
    long revision = member.applier().auth().revision();
    byte[] key = Token.parse(token).orElseThrow(EtcdError.INVALID_AUTH_TOKEN::asException).key();
    return book.use(key, member.nanoTime())
        .map(user -> new Caller.SignedIn(user, revision).withTokenId(IssuedToken.idOfKey(key)))
        .orElseThrow(EtcdError.INVALID_AUTH_TOKEN::asException);
  }

  /**
   * Other members may accept a token that this one has forgotten, through a restart or because it
   * was not used here. A revoked one leaves every book, so it ends now.
   */
  @Override
  public Optional<IssuedToken> describe(String token) {
    return Token.parse(token)
        .filter(shown -> shown.index() <= member.applier().appliedIndex())
        .map(
            shown ->
                new IssuedToken(
                    IssuedToken.idOfKey(shown.key()),
                    userOf(token).orElse(""),
                    member.environment().wallMillis()));
  }

  @Override
  public boolean isAhead(String token) {
    return Token.parse(token)
        .filter(shown -> shown.index() > member.applier().appliedIndex())
        .isPresent();
  }
}
