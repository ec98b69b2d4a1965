package io.holdfast.server.auth;

import io.holdfast.server.error.InvariantViolation;
import io.holdfast.server.mvcc.Key;
import io.holdfast.server.mvcc.KeyRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Users and roles as records of their bucket. Strings and keys are written with a length of four
 * bytes; names are in the record's key.
 */
final class AuthCodec {
  static final byte USER = 'u';
  static final byte ROLE = 'r';

  /**
   * What a role has beside its permissions: a record of its own, which earlier releases pass over.
   */
  static final byte EXTENSION = 'x';

  /** Earlier releases pass over these, too. */
  static final byte TENANT = 't';

  /** From feature level 13 on. The name is the token's ID. */
  static final byte REVOKED_TOKEN = 'v';

  static final byte[] SETTINGS = {'s'};

  private AuthCodec() {}

  private interface Writer {
    void to(DataOutputStream out) throws IOException;
  }

  private interface Reader<T> {
    T from(DataInputStream in) throws IOException;
  }

  static byte[] key(byte kind, String name) {
    byte[] text = name.getBytes(StandardCharsets.UTF_8);
    byte[] key = new byte[text.length + 1];
    key[0] = kind;
    System.arraycopy(text, 0, key, 1, text.length);
    return key;
  }

  static String name(byte[] key) {
    return new String(key, 1, key.length - 1, StandardCharsets.UTF_8);
  }

  static byte[] settings(boolean enabled, long revision) {
    return write(
        out -> {
          out.writeBoolean(enabled);
          out.writeLong(revision);
        });
  }

  static boolean enabled(byte[] settings) {
    return read(settings, in -> withRest(in.readBoolean(), in));
  }

  static long revision(byte[] settings) {
    return read(
        settings,
        in -> {
          in.readBoolean();
          return in.readLong();
        });
  }

  private static boolean withRest(boolean value, DataInputStream in) throws IOException {
    in.readLong();
    return value;
  }

  static byte[] encode(User user) {
    return write(
        out -> {
          out.writeBoolean(user.noPassword());
          writeBytes(out, user.passwordHash().getBytes(StandardCharsets.UTF_8));
          out.writeInt(user.roles().size());
          for (String role : user.roles()) {
            writeBytes(out, role.getBytes(StandardCharsets.UTF_8));
          }
          out.writeLong(user.credentialRevision());
        });
  }

  static User user(byte[] key, byte[] value) {
    return read(
        value,
        in -> {
          boolean noPassword = in.readBoolean();
          String hash = new String(readBytes(in), StandardCharsets.UTF_8);
          List<String> roles = new ArrayList<>();
          for (int left = in.readInt(); left > 0; left--) {
            roles.add(new String(readBytes(in), StandardCharsets.UTF_8));
          }
          // Records of the first days end here.
          long credentialRevision = in.available() == 0 ? 0 : in.readLong();
          return new User(name(key), hash, noPassword, roles, credentialRevision);
        });
  }

  static byte[] encode(Role role) {
    return write(
        out -> {
          out.writeInt(role.permissions().size());
          for (Permission permission : role.permissions()) {
            out.writeByte(permission.kind().code());
            writeBytes(out, permission.range().start());
            writeBytes(out, permission.range().rangeEnd());
          }
        });
  }

  static Role role(byte[] key, byte[] value) {
    return read(
        value,
        in -> {
          List<Permission> permissions = new ArrayList<>();
          for (int left = in.readInt(); left > 0; left--) {
            AccessKind kind = AccessKind.ofCode(in.readByte());
            byte[] start = readBytes(in);
            permissions.add(new Permission(KeyRange.of(start, readBytes(in)), kind));
          }
          return new Role(name(key), permissions);
        });
  }

  static byte[] encode(RoleExtension extension) {
    return write(
        out -> {
          out.writeBoolean(extension.forGuests());
          out.writeInt(extension.includes().size());
          for (String role : extension.includes()) {
            writeBytes(out, role.getBytes(StandardCharsets.UTF_8));
          }
          out.writeInt(extension.privileges().size());
          for (Privilege privilege : extension.privileges()) {
            out.writeByte(privilege.code());
          }
        });
  }

  static RoleExtension extension(byte[] value) {
    return read(
        value,
        in -> {
          boolean forGuests = in.readBoolean();
          List<String> includes = new ArrayList<>();
          for (int left = in.readInt(); left > 0; left--) {
            includes.add(new String(readBytes(in), StandardCharsets.UTF_8));
          }
          Set<Privilege> privileges = new HashSet<>();
          for (int left = in.readInt(); left > 0; left--) {
            privileges.add(Privilege.ofCode(in.readByte()));
          }
          return new RoleExtension(includes, privileges, forGuests);
        });
  }

  static byte[] encode(Tenant tenant) {
    return write(
        out -> {
          writeBytes(out, tenant.prefix().bytes());
          writeBytes(out, tenant.owner().getBytes(StandardCharsets.UTF_8));
          TenantQuotas quotas = tenant.quotas();
          out.writeLong(quotas.keys());
          out.writeLong(quotas.bytes());
          out.writeLong(quotas.watches());
          out.writeLong(quotas.leases());
          out.writeLong(quotas.requestsPerSecond());
          out.writeLong(tenant.defaultTtlSeconds());
        });
  }

  static Tenant tenant(byte[] key, byte[] value) {
    return read(
        value,
        in -> {
          Key prefix = Key.of(readBytes(in));
          String owner = new String(readBytes(in), StandardCharsets.UTF_8);
          TenantQuotas quotas =
              new TenantQuotas(
                  in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
          return new Tenant(name(key), prefix, owner, quotas, in.readLong());
        });
  }

  static byte[] encode(IssuedToken token) {
    return write(
        out -> {
          writeBytes(out, token.user().getBytes(StandardCharsets.UTF_8));
          out.writeLong(token.endMillis());
        });
  }

  static IssuedToken token(byte[] key, byte[] value) {
    return read(
        value,
        in ->
            new IssuedToken(
                name(key), new String(readBytes(in), StandardCharsets.UTF_8), in.readLong()));
  }

  private static byte[] write(Writer writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      writer.to(out);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }

  private static <T> T read(byte[] record, Reader<T> reader) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(record))) {
      T value = reader.from(in);
      InvariantViolation.check(
          in.available() == 0, "records of users and roles are well formed", "one is too long");
      return value;
    } catch (IOException | IllegalArgumentException e) {
      throw new InvariantViolation("records of users and roles are well formed", e.toString());
    }
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > in.available()) {
      throw new IOException("a length of " + length);
    }
    return Arrays.copyOf(in.readNBytes(length), length);
  }
}
