# What a jar with relocated libraries keeps of them: what its own classes reach, and what is found by name.
# Shared by every such jar: "io.holdfast.*.shaded" is where each has its libraries.
-dontoptimize
-dontobfuscate
-dontnote
-keepdirectories !io/holdfast/*/shaded/**,**
-keepattributes Signature,Exceptions,InnerClasses,EnclosingMethod,SourceFile,LineNumberTable,MethodParameters
-keepattributes Record,PermittedSubclasses,Deprecated,AnnotationDefault,Runtime*Annotations

# Its own classes, whole.
-keep class !io.holdfast.*.shaded.**,io.holdfast.** { *; }
-keep class io.holdfast.*.shaded.driver.** { *; }

# gRPC finds these by ServiceLoader.
-keep class * extends io.holdfast.*.shaded.grpc.LoadBalancerProvider { <init>(); }
-keep class * extends io.holdfast.*.shaded.grpc.ManagedChannelProvider { <init>(); }
-keep class * extends io.holdfast.*.shaded.grpc.NameResolverProvider { <init>(); }

# EnumSet, EnumMap and valueOf ask for them by name.
-keepclassmembers enum * {
  public static **[] values();
  public static ** valueOf(java.lang.String);
}

# Fields that updaters and VarHandles change by name.
-keepclassmembers class io.holdfast.*.shaded.** { volatile <fields>; }

# Not there at run time, and not missed: annotations, platforms that are no JVM, libraries that only the application brings.
-dontwarn javax.annotation.**,org.jspecify.**,org.jetbrains.annotations.**,org.codehaus.mojo.**
-dontwarn io.holdfast.*.shaded.google.errorprone.**,io.holdfast.*.shaded.google.j2objc.**
-dontwarn io.holdfast.*.shaded.google.rpc.**
-dontwarn com.squareup.okhttp.**,java.sql.**,javax.sql.**,java.beans.**
-dontwarn com.fasterxml.jackson.**,jakarta.**,io.micrometer.**,io.opentelemetry.**
-dontwarn io.agroal.**,io.holdfast.config.inject.AgroalPool*
-dontwarn io.quarkus.**,io.smallrye.**,org.jboss.msc.**,org.eclipse.microprofile.**
-dontwarn ch.qos.logback.**,org.apache.logging.log4j.**,org.slf4j.**
-dontwarn org.springframework.**,org.apache.commons.logging.**,io.holdfast.spring.internal.**,io.holdfast.spring.*
# Its methods take whatever they are given, which no declaration shows.
-dontwarn java.lang.invoke.*Handle
# Only mentioned, by a class that was compiled with a newer JDK.
-dontwarn java.lang.Thread$Builder*
