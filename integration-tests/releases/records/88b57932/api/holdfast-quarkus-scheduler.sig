#Signature file v4.1
#Version 

CLSS public final io.holdfast.scheduler.RunsElsewhere
 anno 0 jakarta.inject.Singleton()
intf io.quarkus.scheduler.Scheduled$SkipPredicate
meth public boolean test(io.quarkus.scheduler.ScheduledExecution)
supr java.lang.Object

CLSS abstract interface io.holdfast.scheduler.package-info

CLSS public abstract interface !annotation io.quarkus.scheduler.Scheduled
 anno 0 java.lang.annotation.Repeatable(java.lang.Class<? extends java.lang.annotation.Annotation> value=class io.quarkus.scheduler.Scheduled$Schedules)
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[METHOD])
fld public final static java.lang.String AUTO = "<<auto>>"
fld public final static java.lang.String DEFAULT_TIMEZONE = "<<default timezone>>"
fld public final static java.lang.String QUARTZ = "QUARTZ"
fld public final static java.lang.String SIMPLE = "SIMPLE"
innr public abstract interface static !annotation Schedules
innr public abstract interface static SkipPredicate
innr public final static !enum ConcurrentExecution
innr public static ApplicationNotRunning
innr public static Never
intf java.lang.annotation.Annotation
meth public abstract !hasdefault io.quarkus.scheduler.Scheduled$ConcurrentExecution concurrentExecution()
meth public abstract !hasdefault java.lang.Class<? extends io.quarkus.scheduler.Scheduled$SkipPredicate> skipExecutionIf()
meth public abstract !hasdefault java.lang.String cron()
meth public abstract !hasdefault java.lang.String delayed()
meth public abstract !hasdefault java.lang.String every()
meth public abstract !hasdefault java.lang.String executeWith()
meth public abstract !hasdefault java.lang.String executionMaxDelay()
meth public abstract !hasdefault java.lang.String identity()
meth public abstract !hasdefault java.lang.String overdueGracePeriod()
meth public abstract !hasdefault java.lang.String timeZone()
meth public abstract !hasdefault java.util.concurrent.TimeUnit delayUnit()
meth public abstract !hasdefault long delay()

CLSS public abstract interface static io.quarkus.scheduler.Scheduled$SkipPredicate
 outer io.quarkus.scheduler.Scheduled
meth public abstract boolean test(io.quarkus.scheduler.ScheduledExecution)

CLSS public abstract interface !annotation jakarta.inject.Scope
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation

CLSS public abstract interface !annotation jakarta.inject.Singleton
 anno 0 jakarta.inject.Scope()
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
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
