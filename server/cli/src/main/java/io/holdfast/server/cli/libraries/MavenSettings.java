package io.holdfast.server.cli.libraries;

import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.Reasons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.helpers.DefaultHandler;

/** Finds the local repository that Maven uses for the current user. */
final class MavenSettings {
  private static final String VALUE = "(\"[^\"]+\"|\\S+)";
  private static final Pattern REPOSITORY_OPTION =
      Pattern.compile("(?:^|\\s)-D\\s*maven[.]repo[.]local=" + VALUE);
  private static final Pattern SETTINGS_OPTION =
      Pattern.compile("(?:^|\\s)(?:-s|--settings)[\\s=]+" + VALUE);
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]*)}");

  private MavenSettings() {}

  static Path defaultRepository(Path userHome) {
    return userHome.resolve(".m2/repository").toAbsolutePath().normalize();
  }

  /**
   * Returns the directory of the local Maven repository. As in Maven, the first of these wins:
   * {@code maven.repo.local} in {@code MAVEN_ARGS}, the same in {@code MAVEN_OPTS}, {@code
   * localRepository} in {@code settings.xml}, and {@code ~/.m2/repository}.
   */
  static Path localRepository(Path userHome, Map<String, String> environment) {
    String arguments = environment.getOrDefault("MAVEN_ARGS", "");
    return lastValue(REPOSITORY_OPTION, arguments)
        .or(() -> lastValue(REPOSITORY_OPTION, environment.getOrDefault("MAVEN_OPTS", "")))
        .or(
            () ->
                lastValue(SETTINGS_OPTION, arguments)
                    .map(Path::of)
                    .or(
                        () ->
                            Optional.of(userHome.resolve(".m2/settings.xml")).filter(Files::exists))
                    .flatMap(settings -> configured(settings, userHome, environment)))
        .map(directory -> Path.of(directory).toAbsolutePath().normalize())
        .orElse(defaultRepository(userHome));
  }

  private static Optional<String> lastValue(Pattern option, String options) {
    return option
        .matcher(options)
        .results()
        .map(match -> match.group(1).replace("\"", ""))
        .reduce((earlier, later) -> later);
  }

  private static Optional<String> configured(
      Path settings, Path userHome, Map<String, String> environment) {
    for (Node node = root(settings).getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node.getNodeName().equals("localRepository") && !node.getTextContent().isBlank()) {
        Matcher placeholders = PLACEHOLDER.matcher(node.getTextContent().strip());
        return Optional.of(
            placeholders.replaceAll(
                match -> {
                  String name = match.group(1);
                  String value =
                      name.startsWith("env.")
                          ? environment.get(name.substring("env.".length()))
                          : name.equals("user.home")
                              ? userHome.toString()
                              : System.getProperties().getProperty(name);
                  if (value == null) {
                    throw unusable(settings, "${" + name + "} is not set");
                  }
                  return Matcher.quoteReplacement(value);
                }));
      }
    }
    return Optional.empty();
  }

  private static Node root(Path settings) {
    try {
      DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
      factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
      DocumentBuilder parser = factory.newDocumentBuilder();
      // The parser's own messages can quote the file, which holds passwords.
      parser.setErrorHandler(new DefaultHandler());
      return parser.parse(settings.toFile()).getDocumentElement();
    } catch (SAXParseException malformed) {
      throw unusable(settings, "invalid XML in line " + malformed.getLineNumber());
    } catch (IOException | SAXException | ParserConfigurationException unreadable) {
      throw unusable(settings, Reasons.of(unreadable));
    }
  }

  private static CommandFailure unusable(Path settings, String reason) {
    return CommandFailure.failed(
        "cannot read localRepository from " + settings + ": " + reason,
        "Correct the file, or name the repository with --local-repository.");
  }
}
