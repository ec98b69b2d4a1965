/** An application whose only bean is first used by the health endpoint of the server. */
package io.holdfast.modules.probed;
