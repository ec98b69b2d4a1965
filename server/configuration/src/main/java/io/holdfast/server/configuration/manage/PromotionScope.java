package io.holdfast.server.configuration.manage;

import com.google.common.collect.Iterables;
import io.holdfast.api.holdfastpb.PromotionRequest;
import io.holdfast.api.holdfastpb.PropertiesRequest;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Layers;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.text.Octets;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.input.CommaList;
import io.holdfast.server.reserved.RecordKeys;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A validated request to copy (promote) values from one key prefix to another, such as from {@code
 * config/shop,staging/} to {@code config/shop,prod/}.
 *
 * @param source the prefix to copy from, ending with a slash. A request for individual properties
 *     may name several profiles, as in {@code config/shop,eu,prod/}; this is then the layer of the
 *     last one, which has the highest priority
 * @param target the prefix to copy to, in the same form
 */
public record PromotionScope(PromotionRequest request, String source, String target) {
  private static final int FOLDER_CHARS_MAX = 1_000;

  public static PromotionScope of(PromotionRequest request) {
    String source = checked(request.getSource());
    String target = checked(request.getTarget());
    PromotionScope scope = new PromotionScope(request, source, target);
    if (request.getPropertiesCount() > 0) {
      Optional<ApplicationKeys> application = scope.wholeLayer(source).map(Layer::owner);
      if (application.isEmpty()
          || !application.equals(scope.wholeLayer(target).map(Layer::owner))
          || request.getReplace()
          || request.getPropertiesList().contains("")) {
        throw invalid(
            "named properties are promoted between two layers of one application, without replace");
      }
      scope = new PromotionScope(request, scope.highestLayer(source), scope.highestLayer(target));
    }
    if (!request.getPreview() && scope.targetLayer().isEmpty()) {
      throw invalid(
          "a draft needs a target in a layer, such as config/shop,prod/; outside config/, give the"
              + " prefix");
    }
    return scope;
  }

  /**
   * Validates the name of a source or target folder. The store's internal folder is refused,
   * because some of its values are hidden even from users who may read its keys.
   */
  private static String checked(String name) {
    String folder = ProfileLayers.asFolder(name);
    if (folder.isEmpty()
        || folder.startsWith(RecordKeys.FOLDER)
        || folder.length() > FOLDER_CHARS_MAX) {
      throw invalid(
          "the source and the target must be folders of up to 1,000 characters outside "
              + RecordKeys.FOLDER);
    }
    return folder;
  }

  private static StoreException invalid(String detail) {
    return new StoreException(EtcdError.INVALID_APPLICATION, detail);
  }

  Optional<String> root() {
    return Optional.of(request.getPrefix()).filter(any -> request.hasPrefix());
  }

  Layers layers() {
    return Layers.of(root());
  }

  public Optional<Layer> targetLayer() {
    return layerOf(target);
  }

  /** Returns the applications that own the source and the target. */
  List<ApplicationKeys> applications() {
    return Stream.of(source, target)
        .flatMap(one -> layerOf(one).stream())
        .map(Layer::owner)
        .toList();
  }

  private Optional<Layer> layerOf(String folder) {
    return root().flatMap(root -> Layer.of(folder, root)).or(() -> Layer.of(folder));
  }

  private Optional<Layer> wholeLayer(String folder) {
    return layerOf(folder).filter(layer -> layer.prefix().equals(folder));
  }

  private String highestLayer(String folder) {
    Layer layer = layerOf(folder).orElseThrow();
    return layer.owner().layer(Iterables.getLast(profilesOf(layer), ""));
  }

  private static List<String> profilesOf(Layer layer) {
    return CommaList.of(layer.profile().orElse(""));
  }

  /**
   * Builds the request that reads the effective properties, with their lasting values, of the
   * promotion's source or target folder.
   */
  public PropertiesRequest propertiesOf(String folder) {
    Layer layer = layerOf(ProfileLayers.asFolder(folder)).orElseThrow();
    return PropertiesRequest.newBuilder()
        .setPrefix(layer.root())
        .setApplication(layer.application())
        .addAllProfiles(profilesOf(layer))
        .setReveal(true)
        .setLasting(true)
        .setMaskEncrypted(true)
        .build();
  }

  boolean isInTarget(Octets key) {
    return key.startsWith(Octets.utf8(target));
  }

  Octets inTarget(Octets sourceKey) {
    return Octets.utf8(target).concat(sourceKey.dropFirst(Octets.utf8(source).length()));
  }

  Octets inSource(Octets targetKey) {
    return Octets.utf8(source).concat(targetKey.dropFirst(Octets.utf8(target).length()));
  }
}
