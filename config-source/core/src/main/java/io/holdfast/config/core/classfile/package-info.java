/** Reads an application's class files, to find the code that its startup methods call. */
package io.holdfast.config.core.classfile;
