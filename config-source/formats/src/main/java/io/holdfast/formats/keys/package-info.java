/**
 * What stored keys mean to an application: property names, documents, lists and precedence. Not
 * public API.
 */
package io.holdfast.formats.keys;
