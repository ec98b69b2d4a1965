/** The code of the guides, in one application. */
package io.holdfast.guides.quarkus;
