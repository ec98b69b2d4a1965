/**
 * Checks that this build still offers what the release's manual shows. {@link
 * io.holdfast.releases.ReleaseRecorder} examines the build of a release and writes its record;
 * {@link io.holdfast.releases.ReleasesIT} examines this build in the same way and compares. {@link
 * io.holdfast.releases.MigrationIT} opens the data of earlier commits. The module's README
 * describes the files and the steps of scenarios.
 */
package io.holdfast.releases;
