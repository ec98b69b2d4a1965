/**
 * Keys and values as files of YAML, JSON and properties, for the command line and the API for
 * people. Any thread may come here.
 */
package io.holdfast.server.input.keys;
