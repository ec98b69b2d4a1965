package io.holdfast.server.service;

import java.util.List;

/** The extension with which a feature prevents the deletion of a role that it refers to. */
@FunctionalInterface
public interface RoleDependents {
  /**
   * Describes what names a role, such as {@code tenant shop}. Called on a worker thread, once this
   * member has applied all acknowledged writes.
   */
  List<String> of(String role);
}
