package io.holdfast.server.rest;

import io.holdfast.server.cli.gitops.SecretsScenarios;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Runs the scenarios on a member that serves the REST API. */
@QuarkusTest
@Tag("unit")
@Tag("quarkus")
@Timeout(300)
class SameSecretsTest extends SecretsScenarios {}
