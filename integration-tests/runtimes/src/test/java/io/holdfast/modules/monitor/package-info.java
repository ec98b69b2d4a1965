/** An application without the library, which stays when the others are undeployed. */
package io.holdfast.modules.monitor;
