/**
 * The REST resources that treat keys as properties: parsing and exporting files, translating edits,
 * and searching. Files are parsed and written on a worker thread; everything else runs on the event
 * loop of a request.
 */
package io.holdfast.server.configuration.api.property;
