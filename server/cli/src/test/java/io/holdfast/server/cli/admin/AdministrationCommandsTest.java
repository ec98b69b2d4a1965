package io.holdfast.server.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.holdfast.api.authpb.Permission;
import io.holdfast.api.etcdserverpb.AlarmMember;
import io.holdfast.api.etcdserverpb.AlarmResponse;
import io.holdfast.api.etcdserverpb.AlarmType;
import io.holdfast.api.etcdserverpb.AuthRoleGetResponse;
import io.holdfast.api.etcdserverpb.AuthStatusResponse;
import io.holdfast.api.etcdserverpb.AuthUserGetResponse;
import io.holdfast.api.etcdserverpb.AuthUserListResponse;
import io.holdfast.api.etcdserverpb.AuthenticateResponse;
import io.holdfast.api.etcdserverpb.HashKVResponse;
import io.holdfast.api.etcdserverpb.LeaseGrantResponse;
import io.holdfast.api.etcdserverpb.LeaseLeasesResponse;
import io.holdfast.api.etcdserverpb.LeaseStatus;
import io.holdfast.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.holdfast.api.etcdserverpb.Member;
import io.holdfast.api.etcdserverpb.MemberAddResponse;
import io.holdfast.api.etcdserverpb.MemberListResponse;
import io.holdfast.api.etcdserverpb.ResponseHeader;
import io.holdfast.api.etcdserverpb.StatusResponse;
import io.holdfast.api.holdfastpb.Privilege;
import io.holdfast.api.holdfastpb.RoleGetResponse;
import io.holdfast.server.cli.AdministrationCommands;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.input.SavedForm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What the commands of administration ask a store, and what they make of its answers. */
@Tag("unit")
@Tag("slow")
class AdministrationCommandsTest {
  private static final Member STARTED =
      Member.newBuilder()
          .setID(0xfa964bbf6a90c35eL)
          .setName("m1")
          .addPeerURLs("http://a:2380")
          .addClientURLs("http://a:2379")
          .build();

  private static final String NO_SUCH_USER = "etcdserver: user name not found";
  private static final String WRONG_PASSWORD =
      "etcdserver: authentication failed, invalid user ID or password";

  private final InputStream originalIn = System.in;
  private final PrintStream originalOut = System.out;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();
  private String remedy = "";
  private ScriptedStore store;

  @BeforeEach
  void start() throws IOException {
    store = new ScriptedStore();
    store.answers(
        "Status",
        StatusResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setClusterId(0xc1).setMemberId(0xa1))
            .setVersion("3.6.0")
            .setDbSize(20480)
            .setLeader(0xa1)
            .setRaftTerm(2)
            .setRaftIndex(5)
            .setRaftAppliedIndex(4)
            .build());
    store.answers("MemberList", MemberListResponse.newBuilder().addMembers(STARTED).build());
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void stop() {
    System.setOut(originalOut);
    System.setIn(originalIn);
    store.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "user add ann:p:w | UserAdd name: \"ann\" password: \"p:w\" | User ann created",
        "user add app --no-password | UserAdd name: \"app\" options { no_password: true }"
            + " | User app created",
        "user delete ann | UserDelete name: \"ann\" | User ann deleted",
        "user grant-role ann r | UserGrantRole user: \"ann\" role: \"r\""
            + " | Role r is granted to user ann",
        "user revoke-role ann r | UserRevokeRole name: \"ann\" role: \"r\""
            + " | Role r is revoked from user ann",
        "role add r | RoleAdd name: \"r\" | Role r created",
        "role delete r | RoleDelete role: \"r\" | Role r deleted",
        "role grant-permission r read a | RoleGrantPermission name: \"r\" perm { key: \"a\" }"
            + " | Role r updated",
        "role grant-permission r readwrite b/ --prefix | RoleGrantPermission name: \"r\" perm {"
            + " permType: READWRITE key: \"b/\" range_end: \"b0\" } | Role r updated",
        "role revoke-permission r a c | RoleRevokePermission role: \"r\" key: \"a\" range_end:"
            + " \"c\" | Permission of range [a, c) is revoked from role r",
        "role revoke-permission r a | RoleRevokePermission role: \"r\" key: \"a\""
            + " | Permission of key a is revoked from role r",
        "role include a b | Include role: \"a\" included: \"b\" | Role a includes b",
        "role exclude a b | Exclude role: \"a\" included: \"b\" | Role a does not include b any"
            + " longer",
        "role grant-privilege o move-leader compact | GrantPrivileges role: \"o\" privileges:"
            + " COMPACT privileges: MOVE_LEADER | Role o updated",
        "role revoke-privilege o snapshot | RevokePrivileges role: \"o\" privileges: SNAPSHOT"
            + " | Role o updated",
        "tenant set t --prefix t/ --owner r --bytes 2k --default-ttl 1m | Set tenant { name: \"t\""
            + " prefix: \"t/\" owner: \"r\" bytes: 2048 default_ttl: 60 } | Tenant t set",
        "tenant delete t | Delete name: \"t\" | Tenant t deleted",
        "encryption add s/ | Change marked: \"s/\" | New values of s/ are encrypted",
        "encryption remove s/ | Change unmarked: \"s/\" | New values of s/ are not encrypted",
        "auth enable | AuthEnable | Authentication Enabled",
        "auth disable | AuthDisable | Authentication Disabled",
        "compaction 7 | Compact revision: 7 | compacted revision 7",
        "compact 7 --physical | Compact revision: 7 physical: true | compacted revision 7",
        "lease revoke 1F | LeaseRevoke ID: 31 | lease 1f revoked",
        "member remove fa964bbf6a90c35e | MemberRemove ID: 18056703041487291230"
            + " | Member fa964bbf6a90c35e removed from cluster c1",
        "member promote a2 | MemberPromote ID: 162 | Member a2 promoted in cluster c1",
        "member update a2 --peer-urls http://b:1,http://c:1 | MemberUpdate ID: 162 peerURLs:"
            + " \"http://b:1\" peerURLs: \"http://c:1\" | Member a2 updated in cluster c1",
        "move-leader a2 | MoveLeader targetID: 162 | Leadership transferred from a1 to a2"
      })
  void changesWhatItIsToldTo(String line, String asked, String said) {
    assertEquals(0, run(line), err::toString);
    assertEquals(said + "\n", said());
    List<String> requests = store.asked();
    assertEquals(asked, requests.get(requests.size() - 1));
  }

  @Test
  void showsWhatRolesHaveBeyondThoseOfEtcd() {
    store.answers(
        "Get",
        RoleGetResponse.newBuilder()
            .addIncludes("reader")
            .addPrivileges(Privilege.CHANGE_MEMBERS)
            .setForGuests(true)
            .build());
    assertEquals(0, run("role get guest"), err::toString);
    assertEquals(
        "Role guest\nKV Read:\nKV Write:\nIncludes: reader\nPrivileges: change-members\n"
            + "Anybody has this role, without signing in.\n",
        said());
    out.reset();
    store.refuses("Get", Status.UNIMPLEMENTED);
    assertEquals(0, run("role get guest"), err::toString);
    assertEquals("Role guest\nKV Read:\nKV Write:\n", said(), "a store of etcd has no more");
  }

  @Test
  void namesTheRemedyIfTheStoreLacksAMethod() {
    assertEquals(1, run("alert list"), err::toString);
    assertTrue(remedy.contains("Upgrade all members"), remedy);
  }

  @Test
  void escapesTheMessageOfTheStore() {
    store.refuses("RoleAdd", Status.INVALID_ARGUMENT.withDescription("invalid name: \u001b[2J"));
    assertEquals(1, run("role add r"), err::toString);
    assertTrue(err.toString().contains("invalid name: \\u001b[2J"), err::toString);
  }

  @Test
  void failsIfNoMemberStartsAWebhook(@TempDir Path folder) throws IOException {
    Path url = Files.writeString(folder.resolve("url"), "https://receiver.invalid/hook");
    assertEquals(1, run(List.of("webhook", "set", "chat", "--url-file=" + url)), err::toString);
    assertTrue(err.toString().contains("has not started it"), err::toString);
  }

  @Test
  void aUrlFileIsReadHoweverItWasSavedOrRefusedWithTheCause(@TempDir Path folder)
      throws IOException {
    Path url = folder.resolve("url");
    List<String> set = List.of("webhook", "set", "chat", "--url-file=" + url);
    Files.write(url, SavedForm.UTF_16_OF_WINDOWS.save("https://receiver.invalid/hook\n"));
    run(set);
    assertTrue(err.toString().contains("has not started it"), err::toString);
    Files.writeString(url, "https://receiver.invalid/grün", StandardCharsets.ISO_8859_1);
    assertEquals(2, run(set));
    assertTrue(err.toString().endsWith("not UTF-8 at line 1; save it as UTF-8"), err::toString);
  }

  @Test
  void showsUsersAndRoles() {
    store.answers("UserList", AuthUserListResponse.newBuilder().addUsers("ann").build());
    store.answers("UserGet", AuthUserGetResponse.newBuilder().addRoles("r").build());
    Permission all =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setKey(ByteString.copyFrom(new byte[1]))
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .build();
    Permission one = Permission.newBuilder().setKey(ByteString.copyFromUtf8("ü")).build();
    store.answers("RoleGet", AuthRoleGetResponse.newBuilder().addPerm(all).addPerm(one).build());
    store.answers("AuthStatus", AuthStatusResponse.newBuilder().setEnabled(true).build());
    shows("user list", "ann\n");
    shows("user list -w json", "{\"users\":[\"ann\"]}\n");
    shows("user get ann", "User: ann\nRoles: r\n");
    String role = "Role r\nKV Read:\n\t[, <open ended>\n\tü\nKV Write:\n\t[, <open ended>\n";
    shows("role get r", role);
    shows("user get ann --detail", "User: ann\n\n" + role);
    shows(
        "role get r -w json",
        "{\"perm\":[{\"permType\":2,\"key\":\"AA==\",\"range_end\":\"AA==\"},{\"key\":\"w7w=\"}]}\n");
    shows("auth status", "Authentication Status: true\n");
  }

  @Test
  void showsMembers() {
    shows("member list", "fa964bbf6a90c35e, started, m1, http://a:2380, http://a:2379, false\n");
    shows(
        "member list -w json",
        "{\"members\":[{\"ID\":18056703041487291230,\"name\":\"m1\",\"peerURLs\":"
            + "[\"http://a:2380\"],\"clientURLs\":[\"http://a:2379\"]}]}\n");
    shows("endpoint status", store.endpoint() + ", a1, 3.6.0, 20 kB, true, false, 2, 5, 4, \n");
    store.answers("HashKV", HashKVResponse.newBuilder().setHash(-1).build());
    shows("endpoint hashkv", store.endpoint() + ", 4294967295\n");
    shows("defrag", "Finished defragmenting etcd member[" + store.endpoint() + "]\n");
  }

  /** What docs and scripts of etcd take from it. */
  @Test
  void saysHowToStartAMemberThatWasAdded() {
    store.answers(
        "MemberAdd",
        MemberAddResponse.newBuilder()
            .setMember(Member.newBuilder().setID(0xa2).addPeerURLs("http://b:2380"))
            .build());
    shows(
        "member add m2 --learner --peer-urls http://b:2380",
        "Member a2 added to cluster c1\n\n"
            + "ETCD_NAME=\"m2\"\n"
            + "ETCD_INITIAL_CLUSTER=\"m1=http://a:2380,m2=http://b:2380\"\n"
            + "ETCD_INITIAL_ADVERTISE_PEER_URLS=\"http://b:2380\"\n"
            + "ETCD_INITIAL_CLUSTER_STATE=\"existing\"\n");
    assertTrue(store.asked().contains("MemberAdd peerURLs: \"http://b:2380\" isLearner: true"));
  }

  @Test
  void showsLeases() {
    store.answers(
        "LeaseLeases",
        LeaseLeasesResponse.newBuilder().addLeases(LeaseStatus.newBuilder().setID(31)).build());
    store.answers("LeaseGrant", LeaseGrantResponse.newBuilder().setID(31).setTTL(60).build());
    store.answers(
        "LeaseTimeToLive",
        LeaseTimeToLiveResponse.newBuilder()
            .setID(31)
            .setTTL(42)
            .setGrantedTTL(60)
            .addKeys(ByteString.copyFromUtf8("k"))
            .build());
    shows("lease list", "found 1 leases\n1f\n");
    shows("lease grant 60", "lease 1f granted with TTL(60s)\n");
    shows(
        "lease timetolive 1f --keys",
        "lease 1f granted with TTL(60s), remaining(42s), attached keys([k])\n");
    store.answers("LeaseTimeToLive", LeaseTimeToLiveResponse.newBuilder().setTTL(-1).build());
    assertEquals(1, run("lease timetolive 1f"));
    assertEquals("lease 1f already expired", err.toString());
  }

  @Test
  void showsAlarmsAndTakesThemBack() {
    AlarmMember raised =
        AlarmMember.newBuilder().setMemberID(7).setAlarm(AlarmType.NOSPACE).build();
    store.answers("Alarm", AlarmResponse.newBuilder().addAlarms(raised).build());
    shows("alarm list", "memberID:7 alarm:NOSPACE \n");
    shows("alarm disarm", "memberID:7 alarm:NOSPACE \n");
    assertTrue(store.asked().contains("Alarm action: DEACTIVATE memberID: 7 alarm: NOSPACE"));
  }

  @Test
  void goesOnWhenOneMemberFails() throws IOException {
    assertEquals(0, run("endpoint health"), err::toString);
    assertTrue(said().contains(store.endpoint() + " is healthy"), said());
    out.reset();
    String gone;
    try (ScriptedStore other = new ScriptedStore()) {
      gone = other.endpoint();
    }
    String both = " --endpoints " + gone + "," + store.endpoint();
    assertEquals(1, run("endpoint health" + both));
    assertTrue(said().startsWith(gone + " is unhealthy: "), said());
    assertTrue(said().contains(store.endpoint() + " is healthy"), said());
    out.reset();
    assertEquals(1, run("endpoint status" + both));
    assertTrue(said().startsWith(store.endpoint() + ", a1"), said());
    assertTrue(err.toString().contains(gone), err.toString());
  }

  @Test
  void takesANewPasswordFromStandardInput() {
    System.setIn(new ByteArrayInputStream("n3w\r\nrest".getBytes(StandardCharsets.UTF_8)));
    shows("user passwd ann --new-password-file -", "Password updated\n");
    assertEquals(List.of("UserChangePassword name: \"ann\" password: \"n3w\""), store.asked());
  }

  @Test
  void oneStepMakesRootAndTurnsUsersOn() {
    store.refuses("UserGet", Status.FAILED_PRECONDITION.withDescription(NO_SUCH_USER));
    types("geheim");
    assertEquals(0, run("auth init --new-password-file -"), err::toString);
    assertTrue(said().startsWith("Authentication Enabled"), said());
    assertEquals(
        List.of(
            "AuthStatus",
            "UserGet name: \"root\"",
            "UserAdd name: \"root\" password: \"geheim\"",
            "UserGrantRole user: \"root\" role: \"root\"",
            "AuthEnable"),
        store.asked());
  }

  @Test
  void theOneStepCanBeRepeated() {
    store.answers("AuthStatus", AuthStatusResponse.newBuilder().setEnabled(true).build());
    store.answers("Authenticate", AuthenticateResponse.newBuilder().setToken("token").build());
    types("geheim");
    shows("auth init --new-password-file -", "Authentication was enabled already\n");
    assertTrue(store.asked().contains("Authenticate name: \"root\" password: \"geheim\""));
    store.refuses("Authenticate", Status.INVALID_ARGUMENT.withDescription(WRONG_PASSWORD));
    types("another");
    assertEquals(5, run("auth init --new-password-file -"));
    assertEquals(
        "authentication is already enabled, and root has a different password", err.toString());
    assertTrue(store.asked().stream().noneMatch(asked -> asked.startsWith("AuthEnable")));
  }

  private static void types(String line) {
    System.setIn(new ByteArrayInputStream((line + "\n").getBytes(StandardCharsets.UTF_8)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "auth enable | root user does not exist | 1 | cannot enable authentication: root user does",
        "auth enable | permission denied | 5 | the user of --cert may not enable authentication",
        "user list | user name is empty | 5 | authentication is enabled, but no user was given",
        "role get r | role name not found | 1 | no such role: r",
        "member remove a1 | unhealthy cluster | 1 | cannot remove member a1: unhealthy cluster: a",
        "member remove m1 | - | 2 | \"m1\" is not a valid ID"
      })
  void saysWhyTheStoreRefuses(String line, String reason, int code, String said) {
    for (String method : List.of("AuthEnable", "UserList", "RoleGet", "MemberRemove")) {
      store.refuses(method, Status.FAILED_PRECONDITION.withDescription("etcdserver: " + reason));
    }
    assertEquals(code, run(line));
    assertTrue(err.toString().startsWith(said), err.toString());
    assertEquals("", said());
  }

  @Test
  void aTenantsQuotaIsNotTakenForTheStores() {
    store.refuses(
        "LeaseGrant",
        Status.RESOURCE_EXHAUSTED.withDescription(
            "holdfast: the tenant's quota of leases is exhausted on this member"));
    assertEquals(1, run("lease grant 60"));
    assertEquals("Run holdfast tenant list to see the tenant's usage and quotas.", remedy);
  }

  @Test
  void helpOfEveryCommandHasAnExampleOfItself() {
    List<CommandLine> commands =
        new ArrayList<>(root(AdministrationCommands.all().keySet()).getSubcommands().values());
    for (int index = 0; index < commands.size(); index++) {
      CommandLine command = commands.get(index);
      commands.addAll(command.getSubcommands().values());
      String name = command.getCommandSpec().qualifiedName();
      String example = "(?s).*\n  " + name + "[ \n].*";
      assertTrue(command.getUsageMessage().replace("\r\n", "\n").matches(example), name);
    }
    assertTrue(commands.size() > AdministrationCommands.all().size(), "found no subcommands");
  }

  private void shows(String line, String expected) {
    out.reset();
    assertEquals(0, run(line), err::toString);
    assertEquals(expected, said());
  }

  private String said() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private int run(String line) {
    return run(Arrays.asList(line.split(" ")));
  }

  private int run(List<String> words) {
    List<String> arguments = new ArrayList<>(words);
    if (!arguments.contains("--endpoints")) {
      arguments.addAll(List.of("--endpoints", store.endpoint()));
    }
    // The first request of a process may be slow on a busy machine.
    arguments.add("--command-timeout=60s");
    // As the program does it: all commands only for a second name of one.
    Set<String> names = AdministrationCommands.all().keySet();
    String name = arguments.get(0);
    return root(names.contains(name) ? Set.of(name) : names)
        .execute(arguments.toArray(String[]::new));
  }

  private CommandLine root(Set<String> names) {
    CommandLine root = new CommandLine(CommandLine.Model.CommandSpec.create().name("holdfast"));
    names.forEach(name -> root.addSubcommand(name, AdministrationCommands.all().get(name).get()));
    root.setErr(new PrintWriter(err, true));
    root.setExecutionExceptionHandler(
        (failure, command, parsed) -> {
          if (failure instanceof CommandFailure told) {
            err.append(told.getMessage());
            remedy = told.remedy();
            return told.exitCode();
          }
          throw failure;
        });
    return root;
  }
}
