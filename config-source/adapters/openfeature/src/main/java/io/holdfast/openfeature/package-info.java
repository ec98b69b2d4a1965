/** An OpenFeature provider for plain properties and for definitions in flagd's format. */
package io.holdfast.openfeature;
