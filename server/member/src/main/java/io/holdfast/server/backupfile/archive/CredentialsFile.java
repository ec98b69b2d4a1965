package io.holdfast.server.backupfile.archive;

import com.github.davidmoten.aws.lw.client.Credentials;
import io.holdfast.api.internal.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads an AWS credentials file with one profile, or a file of environment variables. Messages
 * never quote its content.
 */
final class CredentialsFile implements S3Credentials {
  private static final Pattern SETTING =
      Pattern.compile("(?i)(?:export\\s+)?(aws_\\w+)\\s*=\\s*([\"']?)([ -~]*)\\2");
  private static final String KEY_ID = "aws_access_key_id";
  private static final String SECRET = "aws_secret_access_key";
  private static final String TOKEN = "aws_session_token";

  private final Path file;

  CredentialsFile(Path file) {
    this.file = file;
  }

  @Override
  public void check() throws IOException {
    current();
  }

  @Override
  public Credentials current() throws IOException {
    String flag = "--archive-s3-credentials-file=" + file;
    String text;
    try {
      text = TextFile.decode(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new IOException(flag + " cannot be read (" + e + ")", e);
    }
    Map<String, String> settings = new HashMap<>();
    for (String line : text.lines().toList()) {
      Matcher setting = SETTING.matcher(line.strip());
      if (setting.matches()
          && !setting.group(3).isEmpty()
          && settings.put(setting.group(1).toLowerCase(Locale.ROOT), setting.group(3)) != null) {
        throw new IOException(flag + " contains several profiles: use a file with only one");
      }
    }
    if (!settings.containsKey(KEY_ID) || !settings.containsKey(SECRET)) {
      throw new IOException(flag + " needs the lines " + KEY_ID + "=... and " + SECRET + "=...");
    }
    return settings.containsKey(TOKEN)
        ? Credentials.of(settings.get(KEY_ID), settings.get(SECRET), settings.get(TOKEN))
        : Credentials.of(settings.get(KEY_ID), settings.get(SECRET));
  }
}
