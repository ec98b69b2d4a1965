/** The second web module, which is also deployed as an application of its own. */
package io.holdfast.modules.office;
