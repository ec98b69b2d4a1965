#Signature file v4.1
#Version 

CLSS public final io.holdfast.config.ConfigChanged
cons public init(long,java.util.Set<java.lang.String>)
cons public init(long,java.util.Set<java.lang.String>,java.util.Map<java.lang.String,io.holdfast.config.PropertyChange>)
meth public boolean equals(java.lang.Object)
meth public final java.lang.String toString()
meth public int hashCode()
meth public java.util.Map<java.lang.String,io.holdfast.config.PropertyChange> changes()
meth public java.util.Set<java.lang.String> names()
meth public java.util.Set<java.lang.String> restartRequired()
meth public long revision()
supr java.lang.Record

CLSS public final io.holdfast.config.ConfigPin
intf java.lang.AutoCloseable
meth public static io.holdfast.config.ConfigPin take()
meth public void close()
supr java.lang.Object

CLSS public final io.holdfast.config.ConfigRejected
cons public init(long,java.lang.String,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String reason()
meth public java.lang.String target()
meth public long revision()
supr java.lang.Record

CLSS public final io.holdfast.config.ConfigStatus
cons public init(java.lang.String,long,boolean,java.time.Instant)
meth public boolean current()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String store()
meth public java.time.Instant since()
meth public long revision()
meth public static java.util.List<io.holdfast.config.ConfigStatus> of(org.eclipse.microprofile.config.Config)
supr java.lang.Record

CLSS public final io.holdfast.config.ConfigWatch
fld public final static java.lang.String FOLLOW
intf java.lang.AutoCloseable
meth public java.time.Duration age()
meth public java.time.Duration lag()
meth public static boolean isPossible(org.eclipse.microprofile.config.Config)
meth public static boolean isQuiet(org.eclipse.microprofile.config.Config)
meth public static io.holdfast.config.ConfigWatch forLater(org.eclipse.microprofile.config.Config)
meth public static io.holdfast.config.ConfigWatch open(org.eclipse.microprofile.config.Config,java.util.function.Consumer<io.holdfast.config.ConfigChanged>)
meth public static void started(org.eclipse.microprofile.config.Config)
meth public void close()
meth public void closeWithStores()
meth public void follow(java.util.function.Predicate<io.holdfast.config.ConfigChanged>,java.util.function.Consumer<io.holdfast.config.ConfigChanged>)
meth public void tell(java.util.function.Consumer<io.holdfast.config.ConfigChanged>)
supr java.lang.Object

CLSS public final io.holdfast.config.HoldfastConfigSourceProvider
cons public init()
intf org.eclipse.microprofile.config.spi.ConfigSourceProvider
meth public java.lang.Iterable<org.eclipse.microprofile.config.spi.ConfigSource> getConfigSources(java.lang.ClassLoader)
supr java.lang.Object

CLSS public abstract interface io.holdfast.config.Live<%0 extends java.lang.Object>
intf java.util.function.Supplier<{io.holdfast.config.Live%0}>
meth public abstract long revision()
meth public abstract void onChange(java.util.function.Consumer<{io.holdfast.config.Live%0}>)
meth public abstract {io.holdfast.config.Live%0} get()

CLSS public abstract interface !annotation io.holdfast.config.LiveConfig
 anno 0 jakarta.inject.Qualifier()
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[FIELD, PARAMETER, METHOD])
intf java.lang.annotation.Annotation
meth public abstract !hasdefault java.lang.String defaultValue()
meth public abstract !hasdefault java.lang.String name()

CLSS public abstract interface !annotation io.holdfast.config.PinnedConfig
 anno 0 jakarta.interceptor.InterceptorBinding()
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Inherited()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE, METHOD])
intf java.lang.annotation.Annotation

CLSS public final io.holdfast.config.PropertyChange
cons public init(java.util.Optional<java.lang.String>,java.util.Optional<java.lang.String>,java.lang.String,boolean)
meth public boolean hidden()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public java.lang.String source()
meth public java.lang.String toString()
meth public java.util.Optional<java.lang.String> after()
meth public java.util.Optional<java.lang.String> before()
meth public static boolean isSecret(java.lang.String)
supr java.lang.Record

CLSS public final io.holdfast.config.PropertyLookups<%0 extends java.lang.Object>
cons public init({io.holdfast.config.PropertyLookups%0},java.util.Set<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.Set<java.lang.String> names()
meth public static <%0 extends java.lang.Object> io.holdfast.config.PropertyLookups<{%%0}> during(java.util.function.Supplier<{%%0}>)
meth public {io.holdfast.config.PropertyLookups%0} result()
supr java.lang.Record

CLSS public abstract interface !annotation io.holdfast.config.RefreshScoped
 anno 0 jakarta.enterprise.context.NormalScope(boolean passivating=false)
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Inherited()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE, METHOD, FIELD])
intf java.lang.annotation.Annotation

CLSS abstract interface io.holdfast.config.package-info

CLSS public abstract interface !annotation jakarta.enterprise.context.NormalScope
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation
meth public abstract !hasdefault boolean passivating()

CLSS public abstract interface !annotation jakarta.inject.Qualifier
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation

CLSS public abstract interface !annotation jakarta.interceptor.InterceptorBinding
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation

CLSS public abstract interface java.lang.AutoCloseable
meth public abstract void close() throws java.lang.Exception

CLSS public abstract interface !annotation java.lang.FunctionalInterface
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE])
intf java.lang.annotation.Annotation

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

CLSS public abstract interface java.util.function.Supplier<%0 extends java.lang.Object>
 anno 0 java.lang.FunctionalInterface()
meth public abstract {java.util.function.Supplier%0} get()

CLSS public abstract interface org.eclipse.microprofile.config.spi.ConfigSourceProvider
meth public abstract java.lang.Iterable<org.eclipse.microprofile.config.spi.ConfigSource> getConfigSources(java.lang.ClassLoader)
