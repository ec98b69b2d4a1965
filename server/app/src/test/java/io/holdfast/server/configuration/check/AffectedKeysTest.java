package io.holdfast.server.configuration.check;

import static io.holdfast.server.configuration.check.SchemaStore.shop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.check.usecase.SchemaUseCases;
import io.holdfast.server.member.replica.PinnedView;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.mvcc.KeyValue;
import io.holdfast.server.seed.SeedSource;
import io.holdfast.server.service.KeyValueService;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** A check of the keys that a write can affect tells the writer what a complete check would. */
@Tag("simulation")
class AffectedKeysTest {
  private static final String SHOP = "config/shop/";
  private static final String TYPE = "\0content-type";
  private static final List<String> LAYERS =
      List.of(SHOP, SHOP, SHOP, "config/shop,prod/", "config/shop,dev/", "config/application/");

  private static final List<String> NAMES =
      List.of(
          "a.b.c",
          "a.b.c",
          "size",
          "size",
          "base",
          "base",
          "next.one",
          "next.one",
          "ids",
          "ids[0]",
          "ids[1]",
          "db.url",
          "db.user",
          "fallback",
          "derived",
          "a.b.d",
          "quarkus.old",
          "quarkus.new",
          "quarkus.color",
          "client/mp-rest/port");

  private static final List<String> PROPERTIES =
      List.of(
          "'name':'a.b.c','type':'int'",
          "'name':'size','type':'int','required':true",
          "'name':'next.one','type':'int','mayBeEmpty':true",
          "'name':'ids','type':'int','list':true",
          "'name':'db.url','type':'string','required':true,'group':'db'",
          "'name':'db.user','type':'string','group':'db'",
          "'name':'derived','type':'int','default':'${fallback:1}'",
          "'name':'client/mp-rest/port','type':'int'");

  @TempDir static Path directory;
  private static SchemaStore store;
  private static SchemaUseCases member;

  /** Not in the store, so that the member applies every write without a check of its own. */
  private final Map<String, String> schemas = new TreeMap<>();

  private final SchemaCache cache = new SchemaCache(16 << 20, key -> false);
  private Random random;
  private int valuesRead;
  private boolean readLayer;

  @BeforeAll
  static void start() throws Exception {
    store = new SchemaStore(directory);
    member = store.member().served().useCases().extensions().get(SchemaUseCases.class);
    addUser("root");
    addUser("editor", SHOP, "config/application/");
    addUser("partial", SHOP + "a", SHOP + "size", "config/shop,prod/");
    Administration.of(store.connection()).users().enableAuthentication();
  }

  private static void addUser(String name, String... readable) {
    Administration all = Administration.of(store.connection());
    all.users().add(name, name.toCharArray());
    all.roles().add(name);
    for (String prefix : readable) {
      all.roles()
          .grantPermission(name, Permission.read(io.holdfast.driver.KeyRange.prefix(prefix)));
    }
    all.users().grantRole(name, name);
  }

  @AfterAll
  static void stop() throws Exception {
    store.close();
  }

  @BeforeEach
  void deleteEverything() {
    apply(List.of(new Command.DeleteRange(KeyRange.prefix("config/"), false)));
  }

  @Test
  void theWorkDoesNotGrowWithTheApplication() {
    List<String> names = IntStream.range(0, 500).mapToObj(number -> "p" + number).toList();
    publish("one", "", names.stream().map(name -> "'name':'" + name + "','type':'int'").toList());
    names.forEach(name -> apply(List.of(put(SHOP + name, "${base:1}"))));
    check(cache, pinned(), "root", List.of(put(SHOP + "p0", "${base:2}")), false);
    apply(List.of(put(SHOP + "p1", "${other}"), put(SHOP + "other", "3")));

    valuesRead = 0;
    List<Operation> write = List.of(put(SHOP + "p2", "${p1}"));
    assertEquals(List.of(), check(cache, pinned(), "root", write, false));
    assertTrue(valuesRead < 10, () -> valuesRead + " values were read");
  }

  @Test
  void keysThatWereWrittenAfterTheIndexCount() {
    publish("one", "", List.of("'name':'size','type':'int'"));
    List<Operation> valid = List.of(put(SHOP + "size", "${base:1}"));
    assertEquals(List.of(), check(cache, pinned(), "root", valid, false));
    apply(valid);
    assertEquals(1, check(cache, pinned(), "root", List.of(put(SHOP + "base", "x")), false).size());

    for (String key : List.of("a/b.c", "application.properties")) {
      deleteEverything();
      apply(List.of(put(SHOP + key, "a.b.c=x")));
      List<Operation> invalid = List.of(put(SHOP + "size", "${a.b.c:1}"));
      assertEquals(1, check(cache, pinned(), "root", invalid, false).size(), key);
    }
  }

  @ParameterizedTest
  @SeedSource(last = 3)
  void theWriterIsToldTheSame(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    for (String version : List.of("one", "two", "three")) {
      List<String> properties = new ArrayList<>(PROPERTIES);
      properties.remove(random.nextInt(properties.size()));
      publish(version, fields(), properties);
    }
    SchemaCache reference = new SchemaCache(16 << 20, key -> false);
    reference.index().reload(pinned());
    StoreView earlier = pinned();
    int narrow = 0;
    for (int step = 0; step < 300; step++) {
      List<Operation> write = write();
      String user = pick(List.of("root", "root", "root", "root", "editor", "editor", "partial"));
      // Another worker may still be at an earlier revision.
      StoreView view = random.nextInt(10) == 0 ? earlier : pinned();
      List<String> expected = check(reference, view, user, write, true);
      readLayer = false;
      assertEquals(expected, check(cache, view, user, write, false), "step " + step);
      narrow += readLayer ? 0 : 1;
      earlier = random.nextInt(3) == 0 ? pinned() : earlier;
      if (expected.isEmpty() && random.nextInt(3) == 0) {
        apply(write);
      } else if (random.nextInt(8) == 0) {
        // As from another member, or with an override.
        apply(write());
      } else if (random.nextInt(60) == 0) {
        apply(List.of(new Command.DeleteRange(KeyRange.prefix(pick(LAYERS)), false)));
        earlier = pinned();
        keyValues().compact(earlier.revision(), true).toCompletableFuture().join();
      }
    }
    assertTrue(narrow >= 15, "only " + narrow + " checks read no whole layer");
  }

  private String fields() {
    return pick(List.of("", "'profiles':['prod'],", "'profiles':['prod'],'documents':false,"))
        + pick(List.of("", "'provided':[],", "'provided':['derived'],"))
        + "'mappings':['a'],'runtimeV1':{'quarkus':'{color=later new=int#1 old=int#1}'}";
  }

  private void publish(String version, String fields, List<String> properties) {
    schemas.put(
        "holdfast/schemas/" + SHOP + "@application/" + version,
        shop(fields, properties.toArray(String[]::new)));
    cache.index().reload(pinned());
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private List<Operation> write() {
    Map<String, Operation> byKey = new TreeMap<>();
    do {
      boolean document = random.nextInt(8) == 0;
      String file = pick(List.of("application.properties", "application-prod.properties", "a"));
      String key = pick(LAYERS) + (document ? file : path(profiled(pick(NAMES))));
      if (random.nextInt(5) == 0) {
        String deleted = document && random.nextBoolean() ? key + TYPE : key;
        byKey.put(deleted, new Command.DeleteRange(KeyRange.single(Key.of(deleted)), false));
        continue;
      }
      byKey.put(key, put(key, document ? entry() + entry() + entry() : value()));
      if (document && (file.equals("a") || random.nextInt(20) == 0)) {
        String type = file.equals("a") ? "text/x-java-properties" : StoredValue.VERBATIM;
        byKey.put(key + TYPE, put(key + TYPE, type));
      }
    } while (random.nextInt(6) == 0);
    return List.copyOf(byKey.values());
  }

  private String entry() {
    return (random.nextInt(5) == 0 ? "b.c" : profiled(pick(NAMES))) + "=" + value() + "\n";
  }

  private String profiled(String name) {
    return random.nextInt(8) == 0 ? pick(List.of("%prod.", "%dev.", "%dev,prod.")) + name : name;
  }

  private String path(String name) {
    return pick(List.of(name, name.replace('.', '/'), name.replaceFirst("\\.", "/")));
  }

  private String value() {
    String name = pick(NAMES);
    return random.nextInt(150) == 0
        ? pick(List.of("${${base}}", "${" + name))
        : pick(
            List.of(
                "1",
                "2",
                "3",
                "size",
                "${" + name + "}",
                "${" + name + ":4}",
                "${" + name + ":5}",
                "6${" + name + ":${" + pick(NAMES) + ":7}}"));
  }

  private static Operation put(String key, String value) {
    return Command.Put.of(Key.of(key), value.getBytes(StandardCharsets.UTF_8));
  }

  private static KeyValueService keyValues() {
    return member.keyValues().as(Caller.CLUSTER);
  }

  private static void apply(List<Operation> write) {
    keyValues().txn(new Command.Txn(List.of(), write, List.of())).toCompletableFuture().join();
  }

  /** What a write's caller or the server log would get. */
  private static List<String> check(
      SchemaCache cache, StoreView view, String user, List<Operation> write, boolean complete) {
    AuthState auth = member.member().applier().auth();
    FullCheck check = new FullCheck(view, cache, new Viewer(auth, auth.certified(user)));
    List<Write> writes =
        Write.outcomesOf(new Command.Txn(List.of(), write, List.of()), keys -> true);
    List<FullCheck.Result> results =
        WorkMeter.run(
            Long.MAX_VALUE,
            (bytes, steps) -> {},
            () -> complete ? check.ofWrites(writes) : check.forWriter(writes));
    return Stream.concat(
            results.stream()
                .map(FullCheck.Result::finding)
                .filter(
                    one -> one.violation() || one.noteForWriter().isPresent() || one.suggestsName())
                .map(one -> one.violation() + " " + one),
            check.viewer().notes().stream())
        .toList();
  }

  /** The member's store at its current revision, with the schemas. */
  private StoreView pinned() {
    StoreView stored = PinnedView.of(member.member().store());
    return new StoreView() {
      @Override
      public long revision() {
        return stored.revision();
      }

      @Override
      public void forEach(KeyRange range, boolean withValues, Consumer<KeyValue> visitor) {
        schemas.forEach(
            (name, schema) -> {
              byte[] key = Key.of(name).bytes();
              if (range.contains(key)) {
                visitor.accept(
                    new KeyValue(key, 1, 1, 1, schema.getBytes(StandardCharsets.UTF_8), 0));
              }
            });
        readLayer |= LAYERS.stream().map(KeyRange::prefix).anyMatch(range::equals);
        stored.forEach(range, withValues, visitor.andThen(pair -> valuesRead++));
      }

      @Override
      public void forEachChanged(KeyRange range, long afterRevision, Consumer<byte[]> visitor) {
        stored.forEachChanged(range, afterRevision, visitor);
      }
    };
  }
}
