/** The code of docs/applications/microprofile.md, and the topic through which a test runs it. */
package io.holdfast.ways.recipes;
