#Signature file v4.1
#Version 

CLSS public abstract interface dev.openfeature.sdk.FeatureProvider
fld public final static long MAX_SAFE_INTEGER = 9007199254740991
meth public abstract dev.openfeature.sdk.Metadata getMetadata()
meth public abstract dev.openfeature.sdk.ProviderEvaluation<dev.openfeature.sdk.Value> getObjectEvaluation(java.lang.String,dev.openfeature.sdk.Value,dev.openfeature.sdk.EvaluationContext)
meth public abstract dev.openfeature.sdk.ProviderEvaluation<java.lang.Boolean> getBooleanEvaluation(java.lang.String,java.lang.Boolean,dev.openfeature.sdk.EvaluationContext)
meth public abstract dev.openfeature.sdk.ProviderEvaluation<java.lang.Double> getDoubleEvaluation(java.lang.String,java.lang.Double,dev.openfeature.sdk.EvaluationContext)
meth public abstract dev.openfeature.sdk.ProviderEvaluation<java.lang.Integer> getIntegerEvaluation(java.lang.String,java.lang.Integer,dev.openfeature.sdk.EvaluationContext)
meth public abstract dev.openfeature.sdk.ProviderEvaluation<java.lang.String> getStringEvaluation(java.lang.String,java.lang.String,dev.openfeature.sdk.EvaluationContext)
meth public boolean isDomainScoped()
meth public dev.openfeature.sdk.ProviderEvaluation<java.lang.Long> getLongEvaluation(java.lang.String,java.lang.Long,dev.openfeature.sdk.EvaluationContext)
meth public dev.openfeature.sdk.ProviderState getState()
 anno 0 java.lang.Deprecated(boolean forRemoval=false, java.lang.String since="")
meth public java.util.List<dev.openfeature.sdk.Hook> getProviderHooks()
meth public void initialize(dev.openfeature.sdk.EvaluationContext) throws java.lang.Exception
meth public void initialize(dev.openfeature.sdk.EvaluationContext,java.lang.String) throws java.lang.Exception
meth public void shutdown()
meth public void track(java.lang.String,dev.openfeature.sdk.EvaluationContext,dev.openfeature.sdk.TrackingEventDetails)

CLSS public final io.holdfast.openfeature.FlagDefinitions
meth public java.util.List<java.lang.String> problems()
meth public static io.holdfast.openfeature.FlagDefinitions lenient(java.lang.String)
meth public static io.holdfast.openfeature.FlagDefinitions valueOf(java.lang.String)
supr java.lang.Object

CLSS public final io.holdfast.openfeature.HoldfastProvider
cons public init(java.util.function.Supplier<io.holdfast.openfeature.FlagDefinitions>,java.util.function.Function<java.lang.String,java.util.Optional<java.lang.String>>)
intf dev.openfeature.sdk.FeatureProvider
meth public dev.openfeature.sdk.Metadata getMetadata()
meth public dev.openfeature.sdk.ProviderEvaluation<dev.openfeature.sdk.Value> getObjectEvaluation(java.lang.String,dev.openfeature.sdk.Value,dev.openfeature.sdk.EvaluationContext)
meth public dev.openfeature.sdk.ProviderEvaluation<java.lang.Boolean> getBooleanEvaluation(java.lang.String,java.lang.Boolean,dev.openfeature.sdk.EvaluationContext)
meth public dev.openfeature.sdk.ProviderEvaluation<java.lang.Double> getDoubleEvaluation(java.lang.String,java.lang.Double,dev.openfeature.sdk.EvaluationContext)
meth public dev.openfeature.sdk.ProviderEvaluation<java.lang.Integer> getIntegerEvaluation(java.lang.String,java.lang.Integer,dev.openfeature.sdk.EvaluationContext)
meth public dev.openfeature.sdk.ProviderEvaluation<java.lang.String> getStringEvaluation(java.lang.String,java.lang.String,dev.openfeature.sdk.EvaluationContext)
supr java.lang.Object

CLSS abstract interface io.holdfast.openfeature.package-info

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
