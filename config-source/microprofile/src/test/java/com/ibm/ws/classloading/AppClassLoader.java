package com.ibm.ws.classloading;

/** Has the name of Open Liberty's loader, and none of its methods. */
public final class AppClassLoader extends ClassLoader {}
