package io.holdfast.server.configuration.api.application;

import static com.google.common.base.Strings.nullToEmpty;

import io.holdfast.api.holdfastpb.ApplicationCreateRequest;
import io.holdfast.api.holdfastpb.ApplicationInfo;
import io.holdfast.api.holdfastpb.ApplicationListRequest;
import io.holdfast.api.holdfastpb.ApplicationsGrpc;
import io.holdfast.api.holdfastpb.InstanceCredentials;
import io.holdfast.server.configuration.api.JsonRequest;
import io.holdfast.server.rest.http.ContentTypes;
import io.holdfast.server.rest.http.Exchange;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** Lists and creates applications. */
@Path("/applications")
@RequestScoped
public class ApplicationsResource {
  /** The response that lists the applications. */
  public record ApplicationList(long revision, List<ApplicationSummary> applications) {}

  /** A summary of one application. */
  public record ApplicationSummary(
      String prefix,
      String name,
      @Schema(description = "From its creation, its layers, its schemas and its instances.")
          List<String> profiles,
      @Schema(description = "The prefixes of the rules within it and around it.")
          List<String> approvalRules,
      @Schema(
              enumeration = {"application", "partial", "none"},
              description = "Whether the new values of all layers are encrypted, or of some.")
          String encryption,
      @Schema(description = "What each approval rule protects.") List<Protection> protections,
      @Schema(description = "The named shared layers that it uses; later ones win.")
          List<String> sharedLayers,
      @Schema(
              description =
                  "The applications that use it as a shared layer, and that you may read.")
          List<String> usedBy,
      @Schema(description = "How many further applications use it.") int usedByOthers) {
    static ApplicationSummary of(ApplicationInfo info) {
      return new ApplicationSummary(
          info.getPrefix(),
          info.getName(),
          List.copyOf(info.getProfilesList()),
          List.copyOf(info.getApprovalRulesList()),
          info.getEncryption(),
          info.getProtectionsList().stream()
              .map(one -> new Protection(one.getRule(), one.getProfile(), one.getPartial()))
              .toList(),
          List.copyOf(info.getSharedLayersList()),
          List.copyOf(info.getUsedByList()),
          info.getUsedByOthers());
    }
  }

  /** An approval rule, and which of the application's profiles or properties it covers. */
  public record Protection(
      @Schema(description = "The prefix of the approval rule.") String rule,
      @Schema(description = "Empty if the rule applies to all profiles.") String profile,
      @Schema(description = "Whether it covers only some properties.") boolean partial) {}

  /** The request to create an application. */
  @Schema(requiredProperties = "name", additionalProperties = Schema.False.class)
  public record NewApplication(
      String name,
      @Schema(description = Bodies.PREFIX) String prefix,
      @Schema(description = "Each is a profile, or a group such as prod+mysql.")
          List<String> profiles,
      @Schema(description = "The profiles whose changes need approval.")
          List<String> approvalProfiles,
      List<ProfileCredentials> credentials,
      @Schema(description = "The named shared layers of a new application; later ones win.")
          List<String> sharedLayers,
      boolean skipEncryption,
      boolean skipRoles,
      @Schema(description = "Give roles to an application that has values and no roles yet.")
          boolean adopt,
      @Schema(description = Bodies.FRAMEWORK) String framework,
      @Schema(description = "The file of the CA's certificate, whose name the settings have.")
          String caFile,
      @Schema(description = Bodies.PREVIEW) boolean preview)
      implements JsonRequest {}

  /** How the instances of one profile sign in. */
  @Schema(additionalProperties = Schema.False.class)
  public record ProfileCredentials(
      String profile,
      @Schema(description = "Creates the user NAME-PROFILE, or must be its password.")
          String password,
      @Schema(description = "Whether the password was chosen for this request.")
          boolean newPassword,
      @Schema(description = "The path of the file with the password, for the settings.")
          String passwordFile,
      @Schema(description = "Kubernetes service accounts, as NAMESPACE/NAME.")
          List<String> serviceAccounts) {
    InstanceCredentials message() {
      return InstanceCredentials.newBuilder()
          .setProfile(nullToEmpty(profile))
          .setPassword(nullToEmpty(password))
          .setNewPassword(newPassword)
          .setPasswordFile(nullToEmpty(passwordFile))
          .addAllServiceAccounts(JsonRequest.all(serviceAccounts))
          .build();
    }

    /** Omits the password. */
    @Override
    public String toString() {
      return "the credentials of " + profile;
    }
  }

  /** The response to a creation. */
  public record CreatedApplication(
      @Schema(description = "What was missing. A preview has not created it.") List<String> parts,
      List<Bodies.Finding> findings,
      @Schema(description = "Sentences on what it has afterwards.") List<String> notes,
      Bodies.ProjectSettings settings,
      boolean existed,
      List<Bodies.ProfileUser> users) {}

  @Inject Exchange exchange;

  @GET
  @Operation(operationId = "listApplications", summary = "List the applications that you may read")
  public CompletionStage<ApplicationList> list(
      @QueryParam("prefix")
          @Parameter(
              description =
                  "What the layers start with; if omitted, config/, that of each tenant, and the"
                      + " prefixes with a history, a schema or instances.")
          String prefix) {
    ApplicationListRequest.Builder request = ApplicationListRequest.newBuilder();
    if (prefix != null) {
      request.setPrefix(prefix);
    }
    return exchange
        .call(ApplicationsGrpc.getListMethod(), request.build())
        .thenApply(
            found ->
                new ApplicationList(
                    found.getHeader().getRevision(),
                    found.getApplicationsList().stream().map(ApplicationSummary::of).toList()));
  }

  @POST
  @Consumes(ContentTypes.JSON)
  @Operation(
      operationId = "createApplication",
      summary = "Create what an application lacks",
      description =
          "Requires root, unless it skips roles and encryption, and asks for no approval. A refusal"
              + " changes nothing. Repeat it to complete an interrupted creation.")
  public CompletionStage<CreatedApplication> create(NewApplication given) {
    ApplicationCreateRequest request =
        ApplicationCreateRequest.newBuilder()
            .setPrefix(Bodies.prefix(given.prefix))
            .setName(nullToEmpty(given.name))
            .addAllProfiles(JsonRequest.all(given.profiles))
            .addAllApprovalProfiles(JsonRequest.all(given.approvalProfiles))
            .addAllCredentials(
                JsonRequest.all(given.credentials).stream()
                    .map(ProfileCredentials::message)
                    .toList())
            .addAllSharedLayers(JsonRequest.all(given.sharedLayers))
            .setSkipEncryption(given.skipEncryption)
            .setSkipRoles(given.skipRoles)
            .setAdopt(given.adopt)
            .setFramework(nullToEmpty(given.framework))
            .setCaFile(nullToEmpty(given.caFile))
            .setPreview(given.preview)
            .build();
    return exchange
        .call(ApplicationsGrpc.getCreateMethod(), request)
        .thenApply(
            done ->
                new CreatedApplication(
                    List.copyOf(done.getPartsList()),
                    Bodies.Finding.of(done.getFindingsList()),
                    List.copyOf(done.getNotesList()),
                    Bodies.ProjectSettings.of(done.getSettings()),
                    done.getExisted(),
                    Bodies.ProfileUser.of(done.getUsersList())));
  }
}
