#Signature file v4.1
#Version 

CLSS public abstract interface !annotation io.holdfast.testing.HoldfastTest
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Inherited()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE])
 anno 0 org.junit.jupiter.api.extension.ExtendWith(java.lang.Class<? extends org.junit.jupiter.api.extension.Extension>[] value=[class io.holdfast.testing.StoreExtension, class io.holdfast.testing.TestStoreResolver])
intf java.lang.annotation.Annotation

CLSS public final io.holdfast.testing.StoreOfJvm
intf java.lang.AutoCloseable
meth public java.lang.String url()
meth public static io.holdfast.testing.StoreOfJvm start()
meth public void close()
supr java.lang.Object

CLSS public final io.holdfast.testing.StoreServer
intf java.lang.AutoCloseable
meth public io.holdfast.testing.TestStore store()
meth public java.lang.String url()
meth public static io.holdfast.testing.StoreServer start()
meth public void close()
supr java.lang.Object

CLSS public final io.holdfast.testing.TestStore
cons public init(java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String endpoint()
meth public java.lang.String url()
meth public long delete(java.lang.String)
meth public long put(java.lang.String,java.lang.String)
meth public static java.util.Optional<io.holdfast.testing.TestStore> running()
supr java.lang.Record

CLSS public final io.holdfast.testing.TestStoreResolver
cons public init()
intf org.junit.jupiter.api.extension.ParameterResolver
meth public boolean supportsParameter(org.junit.jupiter.api.extension.ParameterContext,org.junit.jupiter.api.extension.ExtensionContext)
meth public java.lang.Object resolveParameter(org.junit.jupiter.api.extension.ParameterContext,org.junit.jupiter.api.extension.ExtensionContext)
supr java.lang.Object

CLSS public abstract interface !annotation io.holdfast.testing.WithConfig
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Inherited()
 anno 0 java.lang.annotation.Repeatable(java.lang.Class<? extends java.lang.annotation.Annotation> value=class io.holdfast.testing.WithConfig$Several)
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE, METHOD])
 anno 0 org.junit.jupiter.api.extension.ExtendWith(java.lang.Class<? extends org.junit.jupiter.api.extension.Extension>[] value=[class io.holdfast.testing.ConfigExtension])
innr public abstract interface static !annotation Several
intf java.lang.annotation.Annotation
meth public abstract java.lang.String name()
meth public abstract java.lang.String value()

CLSS public abstract interface static !annotation io.holdfast.testing.WithConfig$Several
 outer io.holdfast.testing.WithConfig
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Inherited()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE, METHOD])
 anno 0 org.junit.jupiter.api.extension.ExtendWith(java.lang.Class<? extends org.junit.jupiter.api.extension.Extension>[] value=[class io.holdfast.testing.ConfigExtension])
intf java.lang.annotation.Annotation
meth public abstract io.holdfast.testing.WithConfig[] value()

CLSS abstract interface io.holdfast.testing.package-info

CLSS public abstract interface java.lang.AutoCloseable
meth public abstract void close() throws java.lang.Exception

CLSS public java.lang.Object
cons public init()
meth protected java.lang.Object clone() throws java.lang.CloneNotSupportedException
meth protected void finalize() throws java.lang.Throwable
 anno 0 java.lang.Deprecated(boolean forRemoval=false, java.lang.String since="9")
meth public boolean equals(java.lang.Object)
meth public final java.lang.Class<?> getClass()
meth public final void notify()
meth public final void notifyAll()
meth public final void wait() throws java.lang.InterruptedException
meth public final void wait(long) throws java.lang.InterruptedException
meth public final void wait(long,int) throws java.lang.InterruptedException
meth public int hashCode()
meth public java.lang.String toString()

CLSS public abstract java.lang.Record
cons protected init()
meth public abstract boolean equals(java.lang.Object)
meth public abstract int hashCode()
meth public abstract java.lang.String toString()
supr java.lang.Object

CLSS public abstract interface java.lang.annotation.Annotation
meth public abstract boolean equals(java.lang.Object)
meth public abstract int hashCode()
meth public abstract java.lang.Class<? extends java.lang.annotation.Annotation> annotationType()
meth public abstract java.lang.String toString()

CLSS public abstract interface !annotation java.lang.annotation.Documented
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation

CLSS public abstract interface !annotation java.lang.annotation.Inherited
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation

CLSS public abstract interface !annotation java.lang.annotation.Repeatable
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation
meth public abstract java.lang.Class<? extends java.lang.annotation.Annotation> value()

CLSS public abstract interface !annotation java.lang.annotation.Retention
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation
meth public abstract java.lang.annotation.RetentionPolicy value()

CLSS public abstract interface !annotation java.lang.annotation.Target
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation
meth public abstract java.lang.annotation.ElementType[] value()

CLSS public abstract interface !annotation org.apiguardian.api.API
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE, METHOD, CONSTRUCTOR, FIELD, PACKAGE])
innr public final static !enum Status
intf java.lang.annotation.Annotation
meth public abstract !hasdefault java.lang.String since()
meth public abstract !hasdefault java.lang.String[] consumers()
meth public abstract org.apiguardian.api.API$Status status()

CLSS public abstract interface !annotation org.junit.jupiter.api.extension.ExtendWith
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Inherited()
 anno 0 java.lang.annotation.Repeatable(java.lang.Class<? extends java.lang.annotation.Annotation> value=class org.junit.jupiter.api.extension.Extensions)
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE, METHOD, FIELD, PARAMETER])
 anno 0 org.apiguardian.api.API(java.lang.String since="5.0", java.lang.String[] consumers=["*"], org.apiguardian.api.API$Status status=STABLE)
intf java.lang.annotation.Annotation
meth public abstract java.lang.Class<? extends org.junit.jupiter.api.extension.Extension>[] value()

CLSS public abstract interface org.junit.jupiter.api.extension.Extension
 anno 0 org.apiguardian.api.API(java.lang.String since="5.0", java.lang.String[] consumers=["*"], org.apiguardian.api.API$Status status=STABLE)

CLSS public abstract interface org.junit.jupiter.api.extension.ParameterResolver
 anno 0 org.apiguardian.api.API(java.lang.String since="5.0", java.lang.String[] consumers=["*"], org.apiguardian.api.API$Status status=STABLE)
intf org.junit.jupiter.api.extension.TestInstantiationAwareExtension
meth public abstract boolean supportsParameter(org.junit.jupiter.api.extension.ParameterContext,org.junit.jupiter.api.extension.ExtensionContext)
meth public abstract java.lang.Object resolveParameter(org.junit.jupiter.api.extension.ParameterContext,org.junit.jupiter.api.extension.ExtensionContext)

CLSS public abstract interface org.junit.jupiter.api.extension.TestInstantiationAwareExtension
 anno 0 org.apiguardian.api.API(java.lang.String since="5.13.3", java.lang.String[] consumers=["*"], org.apiguardian.api.API$Status status=MAINTAINED)
innr public final static !enum ExtensionContextScope
intf org.junit.jupiter.api.extension.Extension
meth public org.junit.jupiter.api.extension.TestInstantiationAwareExtension$ExtensionContextScope getTestInstantiationExtensionContextScope(org.junit.jupiter.api.extension.ExtensionContext)
 anno 0 org.apiguardian.api.API(java.lang.String since="5.13.3", java.lang.String[] consumers=["*"], org.apiguardian.api.API$Status status=MAINTAINED)
