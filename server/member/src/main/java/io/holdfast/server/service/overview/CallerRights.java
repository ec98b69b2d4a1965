package io.holdfast.server.service.overview;

import io.holdfast.server.auth.Permission;
import io.holdfast.server.auth.Privilege;
import java.util.List;

/**
 * What somebody may do with keys.
 *
 * @param root whether they may do everything, as everybody may while users are off
 * @param permissions of all their roles, of those that these include, and of guests
 */
public record CallerRights(
    boolean root, List<Permission> permissions, List<Privilege> privileges) {}
