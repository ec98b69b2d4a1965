#Signature file v4.1
#Version 

CLSS public abstract interface io.holdfast.driver.AsyncConnection
meth public abstract java.util.concurrent.CompletionStage<io.holdfast.driver.DeleteResult> delete(io.holdfast.driver.DeleteRequest)
meth public abstract java.util.concurrent.CompletionStage<io.holdfast.driver.Lease> lease(java.time.Duration,io.holdfast.driver.LeaseListener)
meth public abstract java.util.concurrent.CompletionStage<io.holdfast.driver.PutResult> put(io.holdfast.driver.PutRequest)
meth public abstract java.util.concurrent.CompletionStage<io.holdfast.driver.RangeResult> range(io.holdfast.driver.RangeRequest)
meth public abstract java.util.concurrent.CompletionStage<io.holdfast.driver.TxnResult> txn(io.holdfast.driver.TxnRequest)
meth public abstract java.util.concurrent.CompletionStage<java.lang.Long> compact(long)
meth public abstract java.util.concurrent.CompletionStage<java.lang.Long> forEachPage(io.holdfast.driver.RangeRequest,java.util.function.Consumer<java.util.List<io.holdfast.driver.KeyValue>>)
meth public abstract java.util.concurrent.CompletionStage<java.util.Optional<io.holdfast.driver.KeyValue>> get(io.holdfast.driver.Bytes)
meth public java.util.concurrent.CompletionStage<io.holdfast.driver.PutResult> put(java.lang.String,java.lang.String)
meth public java.util.concurrent.CompletionStage<java.util.Optional<io.holdfast.driver.KeyValue>> get(java.lang.String)

CLSS public final io.holdfast.driver.Bytes
fld public final static io.holdfast.driver.Bytes EMPTY
intf java.lang.Comparable<io.holdfast.driver.Bytes>
meth public boolean equals(java.lang.Object)
meth public boolean isEmpty()
meth public boolean startsWith(io.holdfast.driver.Bytes)
meth public byte byteAt(int)
meth public byte[] toByteArray()
meth public int compareTo(io.holdfast.driver.Bytes)
meth public int hashCode()
meth public int length()
meth public io.holdfast.driver.Bytes concat(io.holdfast.driver.Bytes)
meth public io.holdfast.driver.Bytes dropFirst(int)
meth public java.lang.String asUtf8()
meth public java.lang.String toString()
meth public static io.holdfast.driver.Bytes of(byte[])
meth public static io.holdfast.driver.Bytes of(byte[],int,int)
meth public static io.holdfast.driver.Bytes utf8(java.lang.String)
supr java.lang.Object

CLSS public final io.holdfast.driver.Compare
cons public init(io.holdfast.driver.KeyRange,io.holdfast.driver.Compare$Target,io.holdfast.driver.Compare$Relation,long,java.util.Optional<io.holdfast.driver.Bytes>)
innr public final static !enum Relation
innr public final static !enum Target
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.Compare$Relation relation()
meth public io.holdfast.driver.Compare$Target target()
meth public io.holdfast.driver.KeyRange range()
meth public java.util.Optional<io.holdfast.driver.Bytes> value()
meth public long number()
meth public static io.holdfast.driver.Compare exists(io.holdfast.driver.Bytes)
meth public static io.holdfast.driver.Compare missing(io.holdfast.driver.Bytes)
meth public static io.holdfast.driver.Compare number(io.holdfast.driver.KeyRange,io.holdfast.driver.Compare$Target,io.holdfast.driver.Compare$Relation,long)
meth public static io.holdfast.driver.Compare unchangedSince(io.holdfast.driver.Bytes,long)
meth public static io.holdfast.driver.Compare value(io.holdfast.driver.KeyRange,io.holdfast.driver.Compare$Relation,io.holdfast.driver.Bytes)
meth public static io.holdfast.driver.Compare valueEquals(java.lang.String,java.lang.String)
supr java.lang.Record

CLSS public final static !enum io.holdfast.driver.Compare$Relation
 outer io.holdfast.driver.Compare
fld public final static io.holdfast.driver.Compare$Relation EQUAL
fld public final static io.holdfast.driver.Compare$Relation GREATER
fld public final static io.holdfast.driver.Compare$Relation LESS
fld public final static io.holdfast.driver.Compare$Relation NOT_EQUAL
meth public static io.holdfast.driver.Compare$Relation valueOf(java.lang.String)
meth public static io.holdfast.driver.Compare$Relation[] values()
supr java.lang.Enum<io.holdfast.driver.Compare$Relation>

CLSS public final static !enum io.holdfast.driver.Compare$Target
 outer io.holdfast.driver.Compare
fld public final static io.holdfast.driver.Compare$Target CREATE_REVISION
fld public final static io.holdfast.driver.Compare$Target LEASE
fld public final static io.holdfast.driver.Compare$Target MOD_REVISION
fld public final static io.holdfast.driver.Compare$Target VALUE
fld public final static io.holdfast.driver.Compare$Target VERSION
meth public static io.holdfast.driver.Compare$Target valueOf(java.lang.String)
meth public static io.holdfast.driver.Compare$Target[] values()
supr java.lang.Enum<io.holdfast.driver.Compare$Target>

CLSS public abstract interface io.holdfast.driver.Connection
intf java.lang.AutoCloseable
meth public <%0 extends java.lang.Object> {%%0} unwrap(java.lang.Class<{%%0}>)
meth public abstract <%0 extends java.lang.Object> {%%0} inTransaction(java.util.function.Function<io.holdfast.driver.Transaction,{%%0}>)
meth public abstract io.holdfast.driver.AsyncConnection async()
meth public abstract io.holdfast.driver.DeleteResult delete(io.holdfast.driver.DeleteRequest)
meth public abstract io.holdfast.driver.Lease lease(java.time.Duration,io.holdfast.driver.LeaseListener)
meth public abstract io.holdfast.driver.PutResult put(io.holdfast.driver.PutRequest)
meth public abstract io.holdfast.driver.RangeResult range(io.holdfast.driver.RangeRequest)
meth public abstract io.holdfast.driver.TxnResult txn(io.holdfast.driver.TxnRequest)
meth public abstract io.holdfast.driver.Watch watch(io.holdfast.driver.WatchRequest,io.holdfast.driver.WatchListener)
meth public abstract java.util.List<java.lang.String> endpoints()
meth public abstract java.util.Optional<io.holdfast.driver.KeyValue> get(io.holdfast.driver.Bytes)
meth public abstract java.util.stream.Stream<io.holdfast.driver.KeyValue> stream(io.holdfast.driver.RangeRequest)
meth public abstract long compact(long)
meth public abstract void close()
meth public io.holdfast.driver.DeleteResult delete(io.holdfast.driver.Bytes)
meth public io.holdfast.driver.DeleteResult delete(java.lang.String)
meth public io.holdfast.driver.PutResult put(io.holdfast.driver.Bytes,io.holdfast.driver.Bytes)
meth public io.holdfast.driver.PutResult put(java.lang.String,java.lang.String)
meth public io.holdfast.driver.RangeResult range(io.holdfast.driver.KeyRange)
meth public io.holdfast.driver.Watch watchAll(java.util.List<io.holdfast.driver.KeyRange>,io.holdfast.driver.WatchListener)
meth public java.util.Optional<io.holdfast.driver.KeyValue> get(java.lang.String)

CLSS public final !enum io.holdfast.driver.Consistency
fld public final static io.holdfast.driver.Consistency LINEARIZABLE
fld public final static io.holdfast.driver.Consistency SERIALIZABLE
meth public static io.holdfast.driver.Consistency valueOf(java.lang.String)
meth public static io.holdfast.driver.Consistency[] values()
supr java.lang.Enum<io.holdfast.driver.Consistency>

CLSS public abstract interface io.holdfast.driver.CredentialsProvider
meth public abstract java.lang.String password(java.lang.String) throws java.lang.Exception

CLSS public final io.holdfast.driver.DeleteRequest
cons public init(io.holdfast.driver.KeyRange,boolean)
intf io.holdfast.driver.Operation
meth public boolean wantPrevious()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.DeleteRequest withPrevious()
meth public io.holdfast.driver.KeyRange range()
meth public static io.holdfast.driver.DeleteRequest of(io.holdfast.driver.KeyRange)
supr java.lang.Record

CLSS public final io.holdfast.driver.DeleteResult
cons public init(long,long,java.util.List<io.holdfast.driver.KeyValue>)
intf io.holdfast.driver.OperationResult
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.KeyValue> previous()
meth public long deleted()
meth public long revision()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.Driver
meth public abstract boolean acceptsUrl(java.lang.String)
meth public abstract io.holdfast.driver.Connection connect(java.lang.String,java.util.Properties)
meth public abstract java.lang.String version()
meth public abstract java.util.List<io.holdfast.driver.DriverProperty> properties()

CLSS public final !enum io.holdfast.driver.DriverProperty
fld public final static io.holdfast.driver.DriverProperty APPLICATION_NAME
fld public final static io.holdfast.driver.DriverProperty ATTEMPT_TIMEOUT
fld public final static io.holdfast.driver.DriverProperty BACKOFF_MAX
fld public final static io.holdfast.driver.DriverProperty BACKOFF_MIN
fld public final static io.holdfast.driver.DriverProperty BATCH_RENEWALS
fld public final static io.holdfast.driver.DriverProperty CALLBACK_THREADS
fld public final static io.holdfast.driver.DriverProperty CERT
fld public final static io.holdfast.driver.DriverProperty CONNECT_TIMEOUT
fld public final static io.holdfast.driver.DriverProperty CONSISTENCY
fld public final static io.holdfast.driver.DriverProperty CREDENTIALS_PROVIDER
fld public final static io.holdfast.driver.DriverProperty EMERGENCY
fld public final static io.holdfast.driver.DriverProperty FOLLOW_MEMBERS
fld public final static io.holdfast.driver.DriverProperty IN_FLIGHT_MAX
fld public final static io.holdfast.driver.DriverProperty KEEP_ALIVE_TIME
fld public final static io.holdfast.driver.DriverProperty KEEP_ALIVE_TIMEOUT
fld public final static io.holdfast.driver.DriverProperty KEY
fld public final static io.holdfast.driver.DriverProperty KEY_PASSWORD
fld public final static io.holdfast.driver.DriverProperty KEY_PASSWORD_FILE
fld public final static io.holdfast.driver.DriverProperty LOAD_BALANCE_HOSTS
fld public final static io.holdfast.driver.DriverProperty MESSAGE
fld public final static io.holdfast.driver.DriverProperty MESSAGE_BYTES_MAX
fld public final static io.holdfast.driver.DriverProperty NAMESPACE
fld public final static io.holdfast.driver.DriverProperty OVERRIDE_SCHEMA
fld public final static io.holdfast.driver.DriverProperty PAGE_SIZE
fld public final static io.holdfast.driver.DriverProperty PASSWORD
fld public final static io.holdfast.driver.DriverProperty PASSWORD_FILE
fld public final static io.holdfast.driver.DriverProperty REBALANCE_TIME
fld public final static io.holdfast.driver.DriverProperty REQUEST_TIMEOUT
fld public final static io.holdfast.driver.DriverProperty REQUIRE_LEADER
fld public final static io.holdfast.driver.DriverProperty ROOT_CERT
fld public final static io.holdfast.driver.DriverProperty STICKY_HOST
fld public final static io.holdfast.driver.DriverProperty TARGET_SERVER_TYPE
fld public final static io.holdfast.driver.DriverProperty TLS
fld public final static io.holdfast.driver.DriverProperty TOKEN_FILE
fld public final static io.holdfast.driver.DriverProperty TRANSACTION_ATTEMPTS
fld public final static io.holdfast.driver.DriverProperty USER
fld public final static io.holdfast.driver.DriverProperty WATCH_RETURN
innr public final static !enum Kind
meth public io.holdfast.driver.DriverProperty$Kind kind()
meth public java.lang.String defaultValue()
meth public java.lang.String description()
meth public java.lang.String propertyName()
meth public java.util.List<java.lang.String> choices()
meth public static io.holdfast.driver.DriverProperty valueOf(java.lang.String)
meth public static io.holdfast.driver.DriverProperty[] values()
meth public static java.util.Optional<io.holdfast.driver.DriverProperty> named(java.lang.String)
supr java.lang.Enum<io.holdfast.driver.DriverProperty>

CLSS public final static !enum io.holdfast.driver.DriverProperty$Kind
 outer io.holdfast.driver.DriverProperty
fld public final static io.holdfast.driver.DriverProperty$Kind BOOLEAN
fld public final static io.holdfast.driver.DriverProperty$Kind CHOICE
fld public final static io.holdfast.driver.DriverProperty$Kind DURATION
fld public final static io.holdfast.driver.DriverProperty$Kind NUMBER
fld public final static io.holdfast.driver.DriverProperty$Kind PATH
fld public final static io.holdfast.driver.DriverProperty$Kind SECRET
fld public final static io.holdfast.driver.DriverProperty$Kind TEXT
meth public static io.holdfast.driver.DriverProperty$Kind valueOf(java.lang.String)
meth public static io.holdfast.driver.DriverProperty$Kind[] values()
supr java.lang.Enum<io.holdfast.driver.DriverProperty$Kind>

CLSS public final io.holdfast.driver.Drivers
meth public static io.holdfast.driver.Connection connect(java.lang.String)
meth public static io.holdfast.driver.Connection connect(java.lang.String,java.util.Properties)
meth public static java.util.List<io.holdfast.driver.Driver> installed()
supr java.lang.Object

CLSS public final !enum io.holdfast.driver.ErrorReason
fld public final static io.holdfast.driver.ErrorReason APPROVAL_DENIED
fld public final static io.holdfast.driver.ErrorReason APPROVAL_REQUIRED
fld public final static io.holdfast.driver.ErrorReason DRAFT_NOT_FOUND
fld public final static io.holdfast.driver.ErrorReason EMERGENCY_DENIED
fld public final static io.holdfast.driver.ErrorReason OTHER
fld public final static io.holdfast.driver.ErrorReason RESERVED_KEY
fld public final static io.holdfast.driver.ErrorReason ROLE_NOT_FOUND
fld public final static io.holdfast.driver.ErrorReason ROOT_USER_REQUIRED
fld public final static io.holdfast.driver.ErrorReason SCHEMA_OVERRIDE_DENIED
fld public final static io.holdfast.driver.ErrorReason SLOW_RESPONSE
fld public final static io.holdfast.driver.ErrorReason TENANT_QUOTA
fld public final static io.holdfast.driver.ErrorReason TOO_LARGE_TO_CHECK
fld public final static io.holdfast.driver.ErrorReason TOO_MANY_CONNECTIONS
fld public final static io.holdfast.driver.ErrorReason TOO_MANY_OPERATIONS
fld public final static io.holdfast.driver.ErrorReason UNHEALTHY_CLUSTER
fld public final static io.holdfast.driver.ErrorReason UPGRADE_REQUIRED
fld public final static io.holdfast.driver.ErrorReason USER_NOT_FOUND
meth public static io.holdfast.driver.ErrorReason valueOf(java.lang.String)
meth public static io.holdfast.driver.ErrorReason[] values()
supr java.lang.Enum<io.holdfast.driver.ErrorReason>

CLSS public final !enum io.holdfast.driver.ErrorState
fld public final static io.holdfast.driver.ErrorState BLOCKING_IN_CALLBACK
fld public final static io.holdfast.driver.ErrorState COMPACTED
fld public final static io.holdfast.driver.ErrorState CONNECTION_CLOSED
fld public final static io.holdfast.driver.ErrorState CONNECTION_FAILED
fld public final static io.holdfast.driver.ErrorState CONNECTION_LOST
fld public final static io.holdfast.driver.ErrorState DATA_CORRUPTED
fld public final static io.holdfast.driver.ErrorState FUTURE_REVISION
fld public final static io.holdfast.driver.ErrorState INVALID_ARGUMENT
fld public final static io.holdfast.driver.ErrorState INVALID_AUTHORISATION
fld public final static io.holdfast.driver.ErrorState LEASE_LOST
fld public final static io.holdfast.driver.ErrorState MESSAGE_TOO_LARGE
fld public final static io.holdfast.driver.ErrorState NOT_SUPPORTED
fld public final static io.holdfast.driver.ErrorState NO_LEADER
fld public final static io.holdfast.driver.ErrorState OUTCOME_UNKNOWN
fld public final static io.holdfast.driver.ErrorState PERMISSION_DENIED
fld public final static io.holdfast.driver.ErrorState PROTOCOL_VIOLATION
fld public final static io.holdfast.driver.ErrorState SCHEMA_VIOLATION
fld public final static io.holdfast.driver.ErrorState SERVER_ERROR
fld public final static io.holdfast.driver.ErrorState SPACE_EXCEEDED
fld public final static io.holdfast.driver.ErrorState STORE_REPLACED
fld public final static io.holdfast.driver.ErrorState TIMED_OUT
fld public final static io.holdfast.driver.ErrorState TOO_MANY_REQUESTS
fld public final static io.holdfast.driver.ErrorState TRANSACTION_CONFLICT
fld public final static io.holdfast.driver.ErrorState WRONG_STATE
meth public boolean isTransient()
meth public java.lang.String code()
meth public static io.holdfast.driver.ErrorState valueOf(java.lang.String)
meth public static io.holdfast.driver.ErrorState[] values()
supr java.lang.Enum<io.holdfast.driver.ErrorState>

CLSS public io.holdfast.driver.HoldfastException
cons public init(io.holdfast.driver.ErrorState,io.holdfast.driver.ErrorReason,java.lang.String,java.lang.String,java.lang.String,java.util.List<java.lang.String>,long,boolean,java.lang.Throwable)
cons public init(io.holdfast.driver.ErrorState,java.lang.String)
cons public init(io.holdfast.driver.ErrorState,java.lang.String,java.lang.String,java.util.List<java.lang.String>,long,boolean,java.lang.Throwable)
meth public boolean isTransient()
meth public boolean outcomeUnknown()
meth public io.holdfast.driver.ErrorReason reason()
meth public io.holdfast.driver.ErrorState errorState()
meth public java.lang.String state()
meth public java.lang.String status()
meth public java.lang.String summary()
meth public java.util.List<java.lang.String> endpoints()
meth public java.util.OptionalLong revision()
meth public static io.holdfast.driver.HoldfastException invalidArgument(java.lang.String)
supr java.lang.RuntimeException

CLSS public io.holdfast.driver.InvalidUrlException
cons public init(java.lang.String,io.holdfast.driver.DriverProperty)
meth public java.util.Optional<io.holdfast.driver.DriverProperty> nearestProperty()
supr io.holdfast.driver.HoldfastException

CLSS public final io.holdfast.driver.KeyRange
cons public init(io.holdfast.driver.Bytes,io.holdfast.driver.Bytes)
meth public boolean contains(io.holdfast.driver.Bytes)
meth public boolean isSingle()
meth public boolean isUnbounded()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.Bytes key()
meth public io.holdfast.driver.Bytes rangeEnd()
meth public static io.holdfast.driver.KeyRange all()
meth public static io.holdfast.driver.KeyRange from(io.holdfast.driver.Bytes)
meth public static io.holdfast.driver.KeyRange from(java.lang.String)
meth public static io.holdfast.driver.KeyRange of(io.holdfast.driver.Bytes,io.holdfast.driver.Bytes)
meth public static io.holdfast.driver.KeyRange of(java.lang.String,java.lang.String)
meth public static io.holdfast.driver.KeyRange prefix(io.holdfast.driver.Bytes)
meth public static io.holdfast.driver.KeyRange prefix(java.lang.String)
meth public static io.holdfast.driver.KeyRange single(io.holdfast.driver.Bytes)
meth public static io.holdfast.driver.KeyRange single(java.lang.String)
supr java.lang.Record

CLSS public final io.holdfast.driver.KeyValue
cons public init(io.holdfast.driver.Bytes,io.holdfast.driver.Bytes,long,long,long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.Bytes key()
meth public io.holdfast.driver.Bytes value()
meth public long createRevision()
meth public long leaseId()
meth public long modRevision()
meth public long version()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.Lease
fld public final static java.time.Duration DEFAULT_TTL
intf java.lang.AutoCloseable
meth public abstract boolean isAlive()
meth public abstract java.time.Duration ttl()
meth public abstract java.time.Instant deadline()
meth public abstract java.util.concurrent.CompletionStage<java.lang.Void> revoke()
meth public abstract long id()
meth public abstract void abandon()
meth public abstract void close()

CLSS public abstract interface io.holdfast.driver.LeaseListener
 anno 0 java.lang.FunctionalInterface()
innr public final static !enum Reason
meth public abstract void onLost(io.holdfast.driver.LeaseListener$Reason,java.time.Instant)

CLSS public final static !enum io.holdfast.driver.LeaseListener$Reason
 outer io.holdfast.driver.LeaseListener
fld public final static io.holdfast.driver.LeaseListener$Reason EXPIRED
fld public final static io.holdfast.driver.LeaseListener$Reason REVOKED
meth public static io.holdfast.driver.LeaseListener$Reason valueOf(java.lang.String)
meth public static io.holdfast.driver.LeaseListener$Reason[] values()
supr java.lang.Enum<io.holdfast.driver.LeaseListener$Reason>

CLSS public abstract interface io.holdfast.driver.Operation

CLSS public abstract interface io.holdfast.driver.OperationResult
meth public abstract long revision()

CLSS public final io.holdfast.driver.PutRequest
cons public init(io.holdfast.driver.Bytes,io.holdfast.driver.Bytes,long,boolean,boolean,boolean)
intf io.holdfast.driver.Operation
meth public boolean keepLease()
meth public boolean keepValue()
meth public boolean wantPrevious()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.Bytes key()
meth public io.holdfast.driver.Bytes value()
meth public io.holdfast.driver.PutRequest keepingLease()
meth public io.holdfast.driver.PutRequest keepingValue()
meth public io.holdfast.driver.PutRequest withLease(long)
meth public io.holdfast.driver.PutRequest withPrevious()
meth public long leaseId()
meth public static io.holdfast.driver.PutRequest of(io.holdfast.driver.Bytes,io.holdfast.driver.Bytes)
meth public static io.holdfast.driver.PutRequest of(java.lang.String,java.lang.String)
supr java.lang.Record

CLSS public final io.holdfast.driver.PutResult
cons public init(long,java.util.Optional<io.holdfast.driver.KeyValue>)
intf io.holdfast.driver.OperationResult
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.Optional<io.holdfast.driver.KeyValue> previous()
meth public long revision()
supr java.lang.Record

CLSS public final io.holdfast.driver.RangeRequest
innr public final static !enum SortOrder
innr public final static !enum SortTarget
intf io.holdfast.driver.Operation
meth public boolean isCountOnly()
meth public boolean isKeysOnly()
meth public io.holdfast.driver.KeyRange range()
meth public io.holdfast.driver.RangeRequest atRevision(long)
meth public io.holdfast.driver.RangeRequest consistency(io.holdfast.driver.Consistency)
meth public io.holdfast.driver.RangeRequest countOnly()
meth public io.holdfast.driver.RangeRequest createRevisionBetween(long,long)
meth public io.holdfast.driver.RangeRequest keysOnly()
meth public io.holdfast.driver.RangeRequest limit(long)
meth public io.holdfast.driver.RangeRequest modRevisionBetween(long,long)
meth public io.holdfast.driver.RangeRequest over(io.holdfast.driver.KeyRange)
meth public io.holdfast.driver.RangeRequest sortBy(io.holdfast.driver.RangeRequest$SortTarget,io.holdfast.driver.RangeRequest$SortOrder)
meth public io.holdfast.driver.RangeRequest$SortOrder sortOrder()
meth public java.util.Optional<io.holdfast.driver.Consistency> consistency()
meth public java.util.Optional<io.holdfast.driver.RangeRequest$SortTarget> sortTarget()
meth public long createRevisionMax()
meth public long createRevisionMin()
meth public long limit()
meth public long modRevisionMax()
meth public long modRevisionMin()
meth public long revision()
meth public static io.holdfast.driver.RangeRequest of(io.holdfast.driver.KeyRange)
supr java.lang.Object

CLSS public final static !enum io.holdfast.driver.RangeRequest$SortOrder
 outer io.holdfast.driver.RangeRequest
fld public final static io.holdfast.driver.RangeRequest$SortOrder ASCENDING
fld public final static io.holdfast.driver.RangeRequest$SortOrder DESCENDING
meth public static io.holdfast.driver.RangeRequest$SortOrder valueOf(java.lang.String)
meth public static io.holdfast.driver.RangeRequest$SortOrder[] values()
supr java.lang.Enum<io.holdfast.driver.RangeRequest$SortOrder>

CLSS public final static !enum io.holdfast.driver.RangeRequest$SortTarget
 outer io.holdfast.driver.RangeRequest
fld public final static io.holdfast.driver.RangeRequest$SortTarget CREATE_REVISION
fld public final static io.holdfast.driver.RangeRequest$SortTarget KEY
fld public final static io.holdfast.driver.RangeRequest$SortTarget MOD_REVISION
fld public final static io.holdfast.driver.RangeRequest$SortTarget VALUE
fld public final static io.holdfast.driver.RangeRequest$SortTarget VERSION
meth public static io.holdfast.driver.RangeRequest$SortTarget valueOf(java.lang.String)
meth public static io.holdfast.driver.RangeRequest$SortTarget[] values()
supr java.lang.Enum<io.holdfast.driver.RangeRequest$SortTarget>

CLSS public final io.holdfast.driver.RangeResult
cons public init(long,java.util.List<io.holdfast.driver.KeyValue>,boolean,long)
intf io.holdfast.driver.OperationResult
meth public boolean more()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.KeyValue> keyValues()
meth public long count()
meth public long revision()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.Transaction
meth public abstract java.util.List<io.holdfast.driver.KeyValue> range(io.holdfast.driver.KeyRange)
meth public abstract java.util.Optional<io.holdfast.driver.KeyValue> get(io.holdfast.driver.Bytes)
meth public abstract void delete(io.holdfast.driver.Bytes)
meth public abstract void put(io.holdfast.driver.PutRequest)
meth public java.util.Optional<io.holdfast.driver.KeyValue> get(java.lang.String)
meth public void delete(java.lang.String)
meth public void put(io.holdfast.driver.Bytes,io.holdfast.driver.Bytes)
meth public void put(java.lang.String,java.lang.String)

CLSS public final io.holdfast.driver.TxnRequest
cons public init(java.util.List<io.holdfast.driver.Compare>,java.util.List<io.holdfast.driver.Operation>,java.util.List<io.holdfast.driver.Operation>)
intf io.holdfast.driver.Operation
meth public !varargs io.holdfast.driver.TxnRequest otherwise(io.holdfast.driver.Operation[])
meth public !varargs io.holdfast.driver.TxnRequest then(io.holdfast.driver.Operation[])
meth public !varargs static io.holdfast.driver.TxnRequest of(io.holdfast.driver.Operation[])
meth public !varargs static io.holdfast.driver.TxnRequest when(io.holdfast.driver.Compare[])
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.Compare> compares()
meth public java.util.List<io.holdfast.driver.Operation> failure()
meth public java.util.List<io.holdfast.driver.Operation> success()
supr java.lang.Record

CLSS public final io.holdfast.driver.TxnResult
cons public init(long,boolean,java.util.List<io.holdfast.driver.OperationResult>)
intf io.holdfast.driver.OperationResult
meth public boolean succeeded()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.OperationResult> results()
meth public long revision()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.Watch
intf java.lang.AutoCloseable
meth public abstract boolean isClosed()
meth public abstract long nextRevision()
meth public abstract void close()

CLSS public final io.holdfast.driver.WatchBatch
cons public init(long,java.util.List<io.holdfast.driver.WatchEvent>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.WatchEvent> events()
meth public long revision()
supr java.lang.Record

CLSS public final io.holdfast.driver.WatchEvent
cons public init(io.holdfast.driver.WatchEvent$Type,io.holdfast.driver.KeyValue,java.util.Optional<io.holdfast.driver.KeyValue>)
innr public final static !enum Type
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.KeyValue keyValue()
meth public io.holdfast.driver.WatchEvent$Type type()
meth public java.util.Optional<io.holdfast.driver.KeyValue> previous()
supr java.lang.Record

CLSS public final static !enum io.holdfast.driver.WatchEvent$Type
 outer io.holdfast.driver.WatchEvent
fld public final static io.holdfast.driver.WatchEvent$Type DELETE
fld public final static io.holdfast.driver.WatchEvent$Type PUT
meth public static io.holdfast.driver.WatchEvent$Type valueOf(java.lang.String)
meth public static io.holdfast.driver.WatchEvent$Type[] values()
supr java.lang.Enum<io.holdfast.driver.WatchEvent$Type>

CLSS public abstract interface io.holdfast.driver.WatchListener
meth public abstract void onEvents(io.holdfast.driver.WatchBatch)
meth public abstract void onResync(io.holdfast.driver.WatchResync)
meth public void onClosed(java.util.Optional<java.lang.Throwable>)
meth public void onConnected(java.lang.String)
meth public void onDisconnected(io.holdfast.driver.HoldfastException)
meth public void onProgress(long)
meth public void onRetryFailed(io.holdfast.driver.HoldfastException)

CLSS public final io.holdfast.driver.WatchRequest
cons public init(io.holdfast.driver.KeyRange,long,boolean,boolean,boolean,boolean)
meth public boolean ignoreDeletes()
meth public boolean ignorePuts()
meth public boolean listFirst()
meth public boolean wantPrevious()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.KeyRange range()
meth public io.holdfast.driver.WatchRequest fromRevision(long)
meth public io.holdfast.driver.WatchRequest ignoringDeletes()
meth public io.holdfast.driver.WatchRequest ignoringPuts()
meth public io.holdfast.driver.WatchRequest listingFirst()
meth public io.holdfast.driver.WatchRequest withPrevious()
meth public long fromRevision()
meth public static io.holdfast.driver.WatchRequest of(io.holdfast.driver.KeyRange)
supr java.lang.Record

CLSS public final io.holdfast.driver.WatchResync
cons public init(long,boolean,java.util.List<io.holdfast.driver.KeyValue>,java.util.List<io.holdfast.driver.WatchEvent>,boolean)
cons public init(long,boolean,java.util.List<io.holdfast.driver.KeyValue>,java.util.List<io.holdfast.driver.WatchEvent>,boolean,boolean)
meth public boolean complete()
meth public boolean initial()
meth public boolean storeReplaced()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.KeyValue> keyValues()
meth public java.util.List<io.holdfast.driver.WatchEvent> differences()
meth public long revision()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.admin.Administration
meth public abstract io.holdfast.driver.admin.Leases leases()
meth public abstract io.holdfast.driver.admin.Maintenance maintenance()
meth public abstract io.holdfast.driver.admin.Members members()
meth public abstract io.holdfast.driver.admin.Roles roles()
meth public abstract io.holdfast.driver.admin.Users users()
meth public io.holdfast.driver.admin.Encryption encryption()
meth public io.holdfast.driver.admin.History history()
meth public io.holdfast.driver.admin.Previews previews()
meth public io.holdfast.driver.admin.Schemas schemas()
meth public io.holdfast.driver.admin.Tenants tenants()
meth public io.holdfast.driver.rollout.Alerts alerts()
meth public io.holdfast.driver.rollout.Rollouts rollouts()
meth public static io.holdfast.driver.admin.Administration of(io.holdfast.driver.Connection)

CLSS public final io.holdfast.driver.admin.Alarm
cons public init(long,io.holdfast.driver.admin.Alarm$Kind)
innr public final static !enum Kind
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.admin.Alarm$Kind kind()
meth public long memberId()
supr java.lang.Record

CLSS public final static !enum io.holdfast.driver.admin.Alarm$Kind
 outer io.holdfast.driver.admin.Alarm
fld public final static io.holdfast.driver.admin.Alarm$Kind CORRUPT
fld public final static io.holdfast.driver.admin.Alarm$Kind NO_SPACE
fld public final static io.holdfast.driver.admin.Alarm$Kind OTHER
meth public static io.holdfast.driver.admin.Alarm$Kind valueOf(java.lang.String)
meth public static io.holdfast.driver.admin.Alarm$Kind[] values()
supr java.lang.Enum<io.holdfast.driver.admin.Alarm$Kind>

CLSS public final io.holdfast.driver.admin.ApplicationProperties
cons public init(long,java.util.List<java.lang.String>,java.util.List<java.lang.String>,java.util.List<java.lang.String>,java.util.List<io.holdfast.driver.admin.ApplicationProperties$Property>)
cons public init(long,java.util.List<java.lang.String>,java.util.List<java.lang.String>,java.util.List<java.lang.String>,java.util.List<io.holdfast.driver.admin.ApplicationProperties$Property>,java.util.List<io.holdfast.driver.rollout.Deadline>)
innr public final static Declaration
innr public final static Property
innr public final static Source
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.admin.ApplicationProperties$Property> properties()
meth public java.util.List<io.holdfast.driver.rollout.Deadline> deadlines()
meth public java.util.List<java.lang.String> layers()
meth public java.util.List<java.lang.String> unreadableLayers()
meth public java.util.List<java.lang.String> versions()
meth public long revision()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.ApplicationProperties$Declaration
 outer io.holdfast.driver.admin.ApplicationProperties
cons public init(java.lang.String,boolean,boolean,java.util.Optional<java.lang.String>)
meth public boolean required()
meth public boolean restartRequired()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String javaType()
meth public java.util.Optional<java.lang.String> defaultValue()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.ApplicationProperties$Property
 outer io.holdfast.driver.admin.ApplicationProperties
cons public init(java.lang.String,boolean,java.util.Optional<io.holdfast.driver.admin.ApplicationProperties$Source>,java.util.List<io.holdfast.driver.admin.ApplicationProperties$Source>,java.util.Optional<io.holdfast.driver.admin.ApplicationProperties$Declaration>,boolean,java.util.Optional<java.lang.String>,java.util.Optional<java.lang.String>)
meth public boolean secret()
meth public boolean unknown()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String name()
meth public java.util.List<io.holdfast.driver.admin.ApplicationProperties$Source> hidden()
meth public java.util.Optional<io.holdfast.driver.admin.ApplicationProperties$Declaration> declared()
meth public java.util.Optional<io.holdfast.driver.admin.ApplicationProperties$Source> source()
meth public java.util.Optional<java.lang.String> problem()
meth public java.util.Optional<java.lang.String> suggestion()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.ApplicationProperties$Source
 outer io.holdfast.driver.admin.ApplicationProperties
cons public init(java.lang.String,java.lang.String,long,java.util.Optional<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String key()
meth public java.lang.String layer()
meth public java.util.Optional<java.lang.String> value()
meth public long modRevision()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.admin.Encryption
meth public abstract io.holdfast.driver.admin.EncryptionStatus status()
meth public abstract void changeKey()
meth public abstract void encrypt(io.holdfast.driver.Bytes)
meth public abstract void stop(io.holdfast.driver.Bytes)
meth public java.util.List<io.holdfast.driver.KeyRange> readableRanges()
meth public void rewriteSchemas(java.lang.String)

CLSS public final io.holdfast.driver.admin.EncryptionStatus
cons public init(java.util.List<io.holdfast.driver.KeyRange>,java.lang.String,java.util.Set<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String keyId()
meth public java.util.List<io.holdfast.driver.KeyRange> keys()
meth public java.util.Set<java.lang.String> keyIds()
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.Erasure
cons public init(long,long,java.util.List<io.holdfast.driver.admin.Erasure$Remaining>)
innr public final static Remaining
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.admin.Erasure$Remaining> remaining()
meth public long compactedRevision()
meth public long memberId()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.Erasure$Remaining
 outer io.holdfast.driver.admin.Erasure
cons public init(java.lang.String,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String path()
meth public java.lang.String reason()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.admin.History
innr public final static Entries
innr public final static Entry
innr public final static Purged
innr public final static Rollback
innr public final static Scope
meth public abstract io.holdfast.driver.admin.History$Entries list(io.holdfast.driver.admin.History$Scope,long,int,boolean)
meth public abstract io.holdfast.driver.admin.History$Rollback planRollback(io.holdfast.driver.admin.History$Scope,long,boolean,boolean)
meth public abstract void purge(java.lang.String,java.lang.String)
meth public abstract void startRecording(java.lang.String)
meth public abstract void stopRecording(java.lang.String)
meth public io.holdfast.driver.admin.History$Purged purge(java.lang.String,java.lang.String,boolean)
meth public io.holdfast.driver.admin.History$Rollback planUndo(io.holdfast.driver.admin.History$Scope,long,boolean)

CLSS public final static io.holdfast.driver.admin.History$Entries
 outer io.holdfast.driver.admin.History
cons public init(java.util.List<io.holdfast.driver.admin.History$Entry>,boolean,java.util.List<java.lang.String>)
meth public boolean more()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.admin.History$Entry> entries()
meth public java.util.List<java.lang.String> notes()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.History$Entry
 outer io.holdfast.driver.admin.History
cons public init(long,java.util.Optional<java.time.Instant>,java.util.Optional<java.lang.String>,java.util.Optional<java.lang.String>,java.util.Optional<java.lang.String>,java.util.List<java.lang.String>,io.holdfast.driver.admin.Plan$Application)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.admin.Plan$Application changes()
meth public java.util.List<java.lang.String> keys()
meth public java.util.Optional<java.lang.String> message()
meth public java.util.Optional<java.lang.String> origin()
meth public java.util.Optional<java.lang.String> user()
meth public java.util.Optional<java.time.Instant> time()
meth public long revision()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.History$Purged
 outer io.holdfast.driver.admin.History
cons public init(int,long,java.util.List<java.lang.String>,java.util.List<java.lang.String>,java.util.List<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int removedDrafts()
meth public java.util.List<java.lang.String> notes()
meth public java.util.List<java.lang.String> outOfReach()
meth public java.util.List<java.lang.String> remaining()
meth public long compactedRevision()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.History$Rollback
 outer io.holdfast.driver.admin.History
cons public init(java.util.List<java.util.List<io.holdfast.driver.rollout.KeyChange>>,java.util.Optional<java.lang.String>,io.holdfast.driver.admin.Plan)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.admin.Plan plan()
meth public java.util.List<java.util.List<io.holdfast.driver.rollout.KeyChange>> steps()
meth public java.util.Optional<java.lang.String> conflicts()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.History$Scope
 outer io.holdfast.driver.admin.History
cons public init(java.lang.String,java.lang.String,java.util.Optional<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.admin.History$Scope withProfile(java.lang.String)
meth public java.lang.String application()
meth public java.lang.String prefix()
meth public java.util.Optional<java.lang.String> profile()
meth public static io.holdfast.driver.admin.History$Scope of(java.lang.String)
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.HistoryHash
cons public init(int,long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int hash()
meth public long compactedRevision()
meth public long revision()
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.InstanceStates
cons public init(boolean,int,java.util.List<io.holdfast.driver.admin.InstanceStates$Instance>,java.util.Map<java.lang.String,java.util.List<io.holdfast.driver.admin.InstanceStates$State>>)
innr public final static Instance
innr public final static State
meth public boolean permitted()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int invalid()
meth public java.util.List<io.holdfast.driver.admin.InstanceStates$Instance> instances()
meth public java.util.Map<java.lang.String,java.util.List<io.holdfast.driver.admin.InstanceStates$State>> properties()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.InstanceStates$Instance
 outer io.holdfast.driver.admin.InstanceStates
cons public init(java.lang.String,java.util.List<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String name()
meth public java.util.List<java.lang.String> startFallback()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.InstanceStates$State
 outer io.holdfast.driver.admin.InstanceStates
cons public init(java.lang.String,java.lang.String,java.util.List<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String detail()
meth public java.lang.String state()
meth public java.util.List<java.lang.String> instances()
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.LeaseStatus
cons public init(long,java.time.Duration,java.time.Duration,java.util.List<io.holdfast.driver.Bytes>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.time.Duration granted()
meth public java.time.Duration remaining()
meth public java.util.List<io.holdfast.driver.Bytes> keys()
meth public long id()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.admin.Leases
meth public abstract java.util.List<java.lang.Long> list()
meth public abstract java.util.Optional<io.holdfast.driver.admin.LeaseStatus> get(long)
meth public abstract java.util.Optional<io.holdfast.driver.admin.LeaseStatus> getWithKeys(long)
meth public abstract void revoke(long)
meth public java.util.Optional<java.time.Duration> renew(long)

CLSS public abstract interface io.holdfast.driver.admin.Maintenance
meth public abstract io.holdfast.driver.admin.HistoryHash hash(java.lang.String,long)
meth public abstract io.holdfast.driver.admin.MemberStatus status(java.lang.String)
meth public abstract java.util.List<io.holdfast.driver.admin.Alarm> alarms()
meth public abstract long snapshot(java.lang.String,java.io.OutputStream) throws java.io.IOException
meth public abstract long snapshot(java.lang.String,java.nio.file.Path) throws java.io.IOException
meth public abstract void defragment(java.lang.String)
meth public abstract void disarm(io.holdfast.driver.admin.Alarm)
meth public io.holdfast.driver.admin.Erasure erase(java.lang.String)
meth public void compact(long)

CLSS public final io.holdfast.driver.admin.Member
cons public init(long,java.lang.String,java.util.List<java.lang.String>,java.util.List<java.lang.String>,boolean)
meth public boolean learner()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String name()
meth public java.util.List<java.lang.String> clientUrls()
meth public java.util.List<java.lang.String> peerUrls()
meth public long id()
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.MemberStatus
cons public init(long,long,long,boolean,java.lang.String,long,long,long,long,long,long,long,java.util.List<java.lang.String>)
meth public boolean isLeader()
meth public boolean learner()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String version()
meth public java.util.List<java.lang.String> problems()
meth public long appliedIndex()
meth public long clusterId()
meth public long committedIndex()
meth public long fileBytes()
meth public long leaderId()
meth public long memberId()
meth public long quotaBytes()
meth public long revision()
meth public long term()
meth public long usedBytes()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.admin.Members
meth public abstract io.holdfast.driver.admin.Member add(java.util.List<java.lang.String>)
meth public abstract io.holdfast.driver.admin.Member addLearner(java.util.List<java.lang.String>)
meth public abstract java.util.List<io.holdfast.driver.admin.Member> list()
meth public abstract void moveLeader(long)
meth public abstract void promote(long)
meth public abstract void remove(long)
meth public abstract void update(long,java.util.List<java.lang.String>)

CLSS public final io.holdfast.driver.admin.Permission
cons public init(io.holdfast.driver.admin.Permission$Kind,io.holdfast.driver.KeyRange)
innr public final static !enum Kind
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.KeyRange range()
meth public io.holdfast.driver.admin.Permission$Kind kind()
meth public static io.holdfast.driver.admin.Permission read(io.holdfast.driver.KeyRange)
meth public static io.holdfast.driver.admin.Permission readWrite(io.holdfast.driver.KeyRange)
meth public static io.holdfast.driver.admin.Permission write(io.holdfast.driver.KeyRange)
supr java.lang.Record

CLSS public final static !enum io.holdfast.driver.admin.Permission$Kind
 outer io.holdfast.driver.admin.Permission
fld public final static io.holdfast.driver.admin.Permission$Kind READ
fld public final static io.holdfast.driver.admin.Permission$Kind READ_WRITE
fld public final static io.holdfast.driver.admin.Permission$Kind WRITE
meth public static io.holdfast.driver.admin.Permission$Kind valueOf(java.lang.String)
meth public static io.holdfast.driver.admin.Permission$Kind[] values()
supr java.lang.Enum<io.holdfast.driver.admin.Permission$Kind>

CLSS public final io.holdfast.driver.admin.Plan
cons public init(long,java.util.List<io.holdfast.driver.admin.Plan$Application>,java.util.List<java.lang.String>)
cons public init(long,java.util.List<io.holdfast.driver.admin.Plan$Application>,java.util.List<java.lang.String>,boolean)
innr public final static Application
innr public final static Change
innr public final static FlagChange
innr public final static Options
innr public final static Profile
innr public final static Value
meth public boolean hasChanges()
meth public boolean schemaFree()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.admin.Plan$Application> applications()
meth public java.util.List<java.lang.String> notes()
meth public long revision()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.Plan$Application
 outer io.holdfast.driver.admin.Plan
cons public init(java.lang.String,java.lang.String,java.util.Optional<java.lang.String>,java.util.List<io.holdfast.driver.admin.Plan$Profile>,java.util.List<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String application()
meth public java.lang.String prefix()
meth public java.util.List<io.holdfast.driver.admin.Plan$Profile> profiles()
meth public java.util.List<java.lang.String> problems()
meth public java.util.Optional<java.lang.String> suggestion()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.Plan$Change
 outer io.holdfast.driver.admin.Plan
cons public init(java.lang.String,java.util.Optional<io.holdfast.driver.admin.Plan$Value>,java.util.Optional<io.holdfast.driver.admin.Plan$Value>,boolean,boolean,java.util.Optional<java.lang.String>)
meth public boolean restartRequired()
meth public boolean secret()
meth public final boolean equals(java.lang.Object)
meth public final java.lang.String toString()
meth public int hashCode()
meth public java.lang.String name()
meth public java.util.Optional<io.holdfast.driver.admin.Plan$Value> after()
meth public java.util.Optional<io.holdfast.driver.admin.Plan$Value> before()
meth public java.util.Optional<java.lang.String> problem()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.Plan$FlagChange
 outer io.holdfast.driver.admin.Plan
cons public init(java.lang.String,java.util.Optional<java.lang.String>,java.util.Optional<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String name()
meth public java.util.Optional<java.lang.String> after()
meth public java.util.Optional<java.lang.String> before()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.Plan$Options
 outer io.holdfast.driver.admin.Plan
fld public final static io.holdfast.driver.admin.Plan$Options DEFAULT
meth public boolean reveal()
meth public io.holdfast.driver.admin.Plan$Options withApplications(java.util.List<java.lang.String>)
meth public io.holdfast.driver.admin.Plan$Options withDialect(java.lang.String)
meth public io.holdfast.driver.admin.Plan$Options withExcluded(java.util.List<java.lang.String>)
meth public io.holdfast.driver.admin.Plan$Options withPrefix(java.lang.String)
meth public io.holdfast.driver.admin.Plan$Options withProfiles(java.util.List<java.util.List<java.lang.String>>)
meth public io.holdfast.driver.admin.Plan$Options withReveal(boolean)
meth public java.lang.String dialect()
meth public java.util.List<java.lang.String> applications()
meth public java.util.List<java.lang.String> excluded()
meth public java.util.List<java.util.List<java.lang.String>> profiles()
meth public java.util.Optional<java.lang.String> prefix()
supr java.lang.Object

CLSS public final static io.holdfast.driver.admin.Plan$Profile
 outer io.holdfast.driver.admin.Plan
cons public init(java.util.List<java.lang.String>,java.util.List<io.holdfast.driver.admin.Plan$Change>)
cons public init(java.util.List<java.lang.String>,java.util.List<io.holdfast.driver.admin.Plan$Change>,java.util.Map<java.lang.String,java.util.List<io.holdfast.driver.admin.Plan$FlagChange>>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.admin.Plan$Change> changes()
meth public java.util.List<java.lang.String> profiles()
meth public java.util.Map<java.lang.String,java.util.List<io.holdfast.driver.admin.Plan$FlagChange>> flags()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.Plan$Value
 outer io.holdfast.driver.admin.Plan
cons public init(java.util.Optional<java.lang.String>,java.util.Optional<java.lang.String>,java.lang.String,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String key()
meth public java.lang.String layer()
meth public java.util.Optional<java.lang.String> expanded()
meth public java.util.Optional<java.lang.String> value()
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.Preview
cons public init(long,java.util.List<io.holdfast.driver.admin.Preview$Write>,io.holdfast.driver.admin.Plan,java.util.List<io.holdfast.driver.admin.Preview$Finding>,io.holdfast.driver.Bytes)
innr public final static !enum Action
innr public final static !enum Kind
innr public final static Draft
innr public final static Finding
innr public final static Options
innr public final static Write
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.Bytes usage()
meth public io.holdfast.driver.admin.Plan plan()
meth public java.util.List<io.holdfast.driver.admin.Preview$Finding> findings()
meth public java.util.List<io.holdfast.driver.admin.Preview$Finding> refusals()
meth public java.util.List<io.holdfast.driver.admin.Preview$Write> writes()
meth public long revision()
supr java.lang.Record

CLSS public final static !enum io.holdfast.driver.admin.Preview$Action
 outer io.holdfast.driver.admin.Preview
fld public final static io.holdfast.driver.admin.Preview$Action CREATE
fld public final static io.holdfast.driver.admin.Preview$Action DELETE
fld public final static io.holdfast.driver.admin.Preview$Action NONE
fld public final static io.holdfast.driver.admin.Preview$Action UNKNOWN
fld public final static io.holdfast.driver.admin.Preview$Action UPDATE
meth public static io.holdfast.driver.admin.Preview$Action valueOf(java.lang.String)
meth public static io.holdfast.driver.admin.Preview$Action[] values()
supr java.lang.Enum<io.holdfast.driver.admin.Preview$Action>

CLSS public final static io.holdfast.driver.admin.Preview$Draft
 outer io.holdfast.driver.admin.Preview
cons public init(java.lang.String,java.lang.String,java.lang.String,boolean)
meth public boolean replace()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String message()
meth public java.lang.String name()
meth public java.lang.String target()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.Preview$Finding
 outer io.holdfast.driver.admin.Preview
cons public init(io.holdfast.driver.admin.Preview$Kind,boolean,int,java.lang.String,java.lang.String,java.lang.String)
meth public boolean refusal()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int revision()
meth public io.holdfast.driver.admin.Preview$Kind kind()
meth public java.lang.String key()
meth public java.lang.String message()
meth public java.lang.String property()
supr java.lang.Record

CLSS public final static !enum io.holdfast.driver.admin.Preview$Kind
 outer io.holdfast.driver.admin.Preview
fld public final static io.holdfast.driver.admin.Preview$Kind APPROVAL
fld public final static io.holdfast.driver.admin.Preview$Kind CONFLICT
fld public final static io.holdfast.driver.admin.Preview$Kind DRAFT_NAME
fld public final static io.holdfast.driver.admin.Preview$Kind OTHER
fld public final static io.holdfast.driver.admin.Preview$Kind PERMISSION
fld public final static io.holdfast.driver.admin.Preview$Kind QUOTA
fld public final static io.holdfast.driver.admin.Preview$Kind RESERVED_KEY
fld public final static io.holdfast.driver.admin.Preview$Kind SCHEMA
fld public final static io.holdfast.driver.admin.Preview$Kind SIZE
fld public final static io.holdfast.driver.admin.Preview$Kind SPACE
meth public static io.holdfast.driver.admin.Preview$Kind valueOf(java.lang.String)
meth public static io.holdfast.driver.admin.Preview$Kind[] values()
supr java.lang.Enum<io.holdfast.driver.admin.Preview$Kind>

CLSS public final static io.holdfast.driver.admin.Preview$Options
 outer io.holdfast.driver.admin.Preview
fld public final static io.holdfast.driver.admin.Preview$Options DEFAULT
meth public boolean emergency()
meth public boolean schemaOverride()
meth public io.holdfast.driver.Bytes usage()
meth public io.holdfast.driver.admin.Plan$Options plan()
meth public io.holdfast.driver.admin.Preview$Options after(io.holdfast.driver.admin.Preview)
meth public io.holdfast.driver.admin.Preview$Options withAssumed(java.util.List<java.util.List<io.holdfast.driver.rollout.KeyChange>>)
meth public io.holdfast.driver.admin.Preview$Options withDraft(io.holdfast.driver.admin.Preview$Draft)
meth public io.holdfast.driver.admin.Preview$Options withEmergency(boolean)
meth public io.holdfast.driver.admin.Preview$Options withPlan(io.holdfast.driver.admin.Plan$Options)
meth public io.holdfast.driver.admin.Preview$Options withSchemaOverride(boolean)
meth public java.util.List<java.util.List<io.holdfast.driver.rollout.KeyChange>> assumed()
meth public java.util.Optional<io.holdfast.driver.admin.Preview$Draft> draft()
supr java.lang.Object

CLSS public final static io.holdfast.driver.admin.Preview$Write
 outer io.holdfast.driver.admin.Preview
cons public init(int,io.holdfast.driver.Bytes,io.holdfast.driver.admin.Preview$Action,boolean)
meth public boolean secret()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int revision()
meth public io.holdfast.driver.Bytes key()
meth public io.holdfast.driver.admin.Preview$Action action()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.admin.Previews
meth public abstract io.holdfast.driver.admin.Preview ofDraft(java.lang.String,io.holdfast.driver.admin.Plan$Options)
meth public abstract io.holdfast.driver.admin.Preview preview(java.util.List<java.util.List<io.holdfast.driver.rollout.KeyChange>>,io.holdfast.driver.admin.Preview$Options)

CLSS public final !enum io.holdfast.driver.admin.Privilege
fld public final static io.holdfast.driver.admin.Privilege ALARM
fld public final static io.holdfast.driver.admin.Privilege AUDIT
fld public final static io.holdfast.driver.admin.Privilege CHANGE_MEMBERS
fld public final static io.holdfast.driver.admin.Privilege COMPACT
fld public final static io.holdfast.driver.admin.Privilege DEFRAGMENT
fld public final static io.holdfast.driver.admin.Privilege DOWNGRADE
fld public final static io.holdfast.driver.admin.Privilege EMERGENCY_WRITE
fld public final static io.holdfast.driver.admin.Privilege HASH
fld public final static io.holdfast.driver.admin.Privilege MOVE_LEADER
fld public final static io.holdfast.driver.admin.Privilege OVERRIDE_SCHEMA
fld public final static io.holdfast.driver.admin.Privilege SNAPSHOT
meth public static io.holdfast.driver.admin.Privilege valueOf(java.lang.String)
meth public static io.holdfast.driver.admin.Privilege[] values()
supr java.lang.Enum<io.holdfast.driver.admin.Privilege>

CLSS public final io.holdfast.driver.admin.Role
cons public init(java.lang.String,java.util.List<io.holdfast.driver.admin.Permission>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String name()
meth public java.util.List<io.holdfast.driver.admin.Permission> permissions()
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.RoleExtension
cons public init(java.util.List<java.lang.String>,java.util.Set<io.holdfast.driver.admin.Privilege>,boolean)
meth public boolean forGuests()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<java.lang.String> includes()
meth public java.util.Set<io.holdfast.driver.admin.Privilege> privileges()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.admin.RoleExtensions
meth public abstract java.util.Optional<io.holdfast.driver.admin.RoleExtension> get(java.lang.String)
meth public abstract void exclude(java.lang.String,java.lang.String)
meth public abstract void grantPrivileges(java.lang.String,java.util.Set<io.holdfast.driver.admin.Privilege>)
meth public abstract void include(java.lang.String,java.lang.String)
meth public abstract void revokePrivileges(java.lang.String,java.util.Set<io.holdfast.driver.admin.Privilege>)

CLSS public abstract interface io.holdfast.driver.admin.Roles
meth public abstract java.util.List<java.lang.String> list()
meth public abstract java.util.Optional<io.holdfast.driver.admin.Role> get(java.lang.String)
meth public abstract void add(java.lang.String)
meth public abstract void delete(java.lang.String)
meth public abstract void grantPermission(java.lang.String,io.holdfast.driver.admin.Permission)
meth public abstract void revokePermission(java.lang.String,io.holdfast.driver.KeyRange)
meth public io.holdfast.driver.admin.RoleExtensions extensions()

CLSS public final io.holdfast.driver.admin.Schema
cons public init(java.lang.String,java.lang.String,java.lang.String,java.util.List<java.lang.String>,int,boolean,io.holdfast.driver.admin.Schemas$Mode,long,java.util.Optional<java.lang.String>,java.util.Optional<io.holdfast.driver.Bytes>)
cons public init(java.lang.String,java.lang.String,java.lang.String,java.util.List<java.lang.String>,int,boolean,io.holdfast.driver.admin.Schemas$Mode,long,java.util.Optional<java.lang.String>,java.util.Optional<io.holdfast.driver.Bytes>,java.util.List<java.lang.String>)
meth public boolean active()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int running()
meth public io.holdfast.driver.admin.Schemas$Mode mode()
meth public java.lang.String id()
meth public java.lang.String target()
meth public java.lang.String version()
meth public java.util.List<java.lang.String> profiles()
meth public java.util.List<java.lang.String> unchecked()
meth public java.util.Optional<io.holdfast.driver.Bytes> document()
meth public java.util.Optional<java.lang.String> problem()
meth public long modRevision()
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.SchemaFinding
cons public init(java.lang.String,java.lang.String,java.lang.String,boolean)
meth public boolean violation()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String key()
meth public java.lang.String message()
meth public java.lang.String property()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.admin.Schemas
innr public final static !enum Mode
innr public final static ApplicationDialect
innr public final static Verdict
innr public final static Version
meth public abstract boolean delete(java.lang.String)
meth public abstract boolean delete(java.lang.String,java.lang.String)
meth public abstract io.holdfast.driver.admin.ApplicationProperties properties(java.lang.String,java.lang.String,java.util.List<java.lang.String>,boolean)
meth public abstract io.holdfast.driver.admin.Schemas$Verdict check(java.lang.String)
meth public abstract io.holdfast.driver.admin.Schemas$Verdict check(java.util.List<? extends io.holdfast.driver.Operation>)
meth public abstract java.util.List<io.holdfast.driver.admin.Schema> get(java.lang.String)
meth public abstract java.util.List<io.holdfast.driver.admin.Schema> list()
meth public abstract java.util.List<io.holdfast.driver.admin.SchemaFinding> set(java.lang.String,io.holdfast.driver.Bytes)
meth public abstract java.util.List<io.holdfast.driver.admin.SchemaFinding> set(java.lang.String,io.holdfast.driver.Bytes,io.holdfast.driver.admin.Schemas$Mode)
meth public abstract void setMode(java.lang.String,io.holdfast.driver.admin.Schemas$Mode)
meth public io.holdfast.driver.admin.ApplicationProperties expandedProperties(java.lang.String,java.lang.String,java.util.List<java.lang.String>,boolean,java.lang.String,boolean)
meth public io.holdfast.driver.admin.ApplicationProperties properties(java.lang.String,java.lang.String,java.util.List<java.lang.String>,boolean,java.lang.String)
meth public io.holdfast.driver.admin.ApplicationProperties propertiesToShow(java.lang.String,java.lang.String,java.util.List<java.lang.String>,boolean,java.lang.String)
meth public io.holdfast.driver.admin.InstanceStates instanceStates(java.lang.String,java.lang.String,java.util.List<java.lang.String>,java.lang.String)
meth public io.holdfast.driver.admin.Plan plan(java.util.List<io.holdfast.driver.rollout.KeyChange>,io.holdfast.driver.admin.Plan$Options)
meth public io.holdfast.driver.admin.Plan planSteps(java.util.List<java.util.List<io.holdfast.driver.rollout.KeyChange>>,io.holdfast.driver.admin.Plan$Options)
meth public io.holdfast.driver.admin.Schemas$Verdict check(java.lang.String,io.holdfast.driver.admin.Schemas$Version)
meth public java.util.List<io.holdfast.driver.admin.SchemaFinding> setNext(java.lang.String,io.holdfast.driver.admin.Schemas$Version,java.time.Duration)
meth public java.util.List<io.holdfast.driver.admin.Schemas$ApplicationDialect> dialects(java.util.List<java.lang.String>)
meth public java.util.List<java.lang.String> layers(java.lang.String)

CLSS public final static io.holdfast.driver.admin.Schemas$ApplicationDialect
 outer io.holdfast.driver.admin.Schemas
cons public init(java.lang.String,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String presumed()
meth public java.lang.String published()
supr java.lang.Record

CLSS public final static !enum io.holdfast.driver.admin.Schemas$Mode
 outer io.holdfast.driver.admin.Schemas
fld public final static io.holdfast.driver.admin.Schemas$Mode ENFORCE
fld public final static io.holdfast.driver.admin.Schemas$Mode OFF
fld public final static io.holdfast.driver.admin.Schemas$Mode WARN
meth public static io.holdfast.driver.admin.Schemas$Mode valueOf(java.lang.String)
meth public static io.holdfast.driver.admin.Schemas$Mode[] values()
supr java.lang.Enum<io.holdfast.driver.admin.Schemas$Mode>

CLSS public final static io.holdfast.driver.admin.Schemas$Verdict
 outer io.holdfast.driver.admin.Schemas
cons public init(java.util.List<io.holdfast.driver.admin.SchemaFinding>,boolean)
meth public boolean checked()
meth public boolean isValid()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.admin.SchemaFinding> findings()
supr java.lang.Record

CLSS public final static io.holdfast.driver.admin.Schemas$Version
 outer io.holdfast.driver.admin.Schemas
cons public init(io.holdfast.driver.Bytes,java.util.List<java.lang.String>,java.util.List<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.Bytes document()
meth public java.util.List<java.lang.String> environment()
meth public java.util.List<java.lang.String> profiles()
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.Tenant
cons public init(java.lang.String,io.holdfast.driver.Bytes,java.lang.String,io.holdfast.driver.admin.TenantQuotas,java.time.Duration)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.Bytes prefix()
meth public io.holdfast.driver.admin.TenantQuotas quotas()
meth public java.lang.String name()
meth public java.lang.String owner()
meth public java.time.Duration defaultTtl()
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.TenantQuotas
cons public init(long,long,long,long,long)
fld public final static io.holdfast.driver.admin.TenantQuotas NONE
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long bytes()
meth public long keys()
meth public long leases()
meth public long requestsPerSecond()
meth public long watches()
supr java.lang.Record

CLSS public final io.holdfast.driver.admin.TenantUse
cons public init(io.holdfast.driver.admin.Tenant,long,long,long,long,long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.admin.Tenant tenant()
meth public long bytes()
meth public long keys()
meth public long leases()
meth public long refusals()
meth public long requests()
meth public long watches()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.admin.Tenants
meth public abstract java.util.List<io.holdfast.driver.admin.TenantUse> list()
meth public abstract void delete(java.lang.String)
meth public abstract void set(io.holdfast.driver.admin.Tenant)
meth public java.util.List<io.holdfast.driver.admin.TenantUse> list(io.holdfast.driver.Bytes)

CLSS public final io.holdfast.driver.admin.User
cons public init(java.lang.String,java.util.List<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String name()
meth public java.util.List<java.lang.String> roles()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.admin.Users
meth public abstract boolean isAuthenticationOn()
meth public abstract java.util.List<java.lang.String> list()
meth public abstract java.util.Optional<io.holdfast.driver.admin.User> get(java.lang.String)
meth public abstract void add(java.lang.String,char[])
meth public abstract void addWithoutPassword(java.lang.String)
meth public abstract void changePassword(java.lang.String,char[])
meth public abstract void delete(java.lang.String)
meth public abstract void disableAuthentication()
meth public abstract void enableAuthentication()
meth public abstract void grantRole(java.lang.String,java.lang.String)
meth public abstract void revokeRole(java.lang.String,java.lang.String)

CLSS abstract interface io.holdfast.driver.admin.package-info

CLSS public final io.holdfast.driver.barrier.Barrier
meth public boolean await(java.time.Duration) throws java.lang.InterruptedException
meth public boolean hold()
meth public boolean lift()
meth public static io.holdfast.driver.barrier.Barrier of(io.holdfast.driver.Connection,java.lang.String)
meth public void await() throws java.lang.InterruptedException
supr java.lang.Object

CLSS public final io.holdfast.driver.barrier.DoubleBarrier
meth public io.holdfast.driver.barrier.DoubleBarrier withTtl(java.time.Duration)
meth public io.holdfast.driver.barrier.Stay enter(java.time.Duration) throws java.lang.InterruptedException,java.util.concurrent.TimeoutException
meth public static io.holdfast.driver.barrier.DoubleBarrier of(io.holdfast.driver.Connection,java.lang.String,int)
supr java.lang.Object

CLSS public abstract interface io.holdfast.driver.barrier.Stay
intf java.lang.AutoCloseable
meth public abstract boolean leave(java.time.Duration) throws java.lang.InterruptedException,java.util.concurrent.TimeoutException
meth public abstract void close()

CLSS abstract interface io.holdfast.driver.barrier.package-info

CLSS public final io.holdfast.driver.coordination.Coordination
intf java.lang.AutoCloseable
meth public boolean isReadOnly()
meth public io.holdfast.driver.Connection connection()
meth public io.holdfast.driver.coordination.Coordination asReadOnly()
meth public io.holdfast.driver.discovery.Services services()
meth public io.holdfast.driver.election.Elections elections()
meth public io.holdfast.driver.lock.Locks locks()
meth public java.lang.String application()
meth public java.lang.String prefix()
meth public java.lang.String profile()
meth public static io.holdfast.driver.coordination.Coordination of(io.holdfast.driver.Connection,java.lang.String,java.lang.String)
meth public static io.holdfast.driver.coordination.Coordination of(io.holdfast.driver.Connection,java.lang.String,java.lang.String,java.lang.String)
meth public void close()
supr java.lang.Object

CLSS abstract interface io.holdfast.driver.coordination.package-info

CLSS public final io.holdfast.driver.data.CachedMap<%0 extends java.lang.Object, %1 extends java.lang.Object>
intf java.lang.AutoCloseable
meth public boolean awaitRevision(long,java.time.Duration) throws java.lang.InterruptedException
meth public java.time.Duration lag()
meth public java.util.List<io.holdfast.driver.HoldfastException> unusable()
meth public java.util.Optional<io.holdfast.driver.data.StoreEntry<{io.holdfast.driver.data.CachedMap%0},{io.holdfast.driver.data.CachedMap%1}>> get({io.holdfast.driver.data.CachedMap%0})
meth public java.util.stream.Stream<io.holdfast.driver.data.StoreEntry<{io.holdfast.driver.data.CachedMap%0},{io.holdfast.driver.data.CachedMap%1}>> entries()
meth public long revision()
meth public void addListener(io.holdfast.driver.data.CachedMapListener<{io.holdfast.driver.data.CachedMap%0},{io.holdfast.driver.data.CachedMap%1}>)
meth public void close()
meth public void removeListener(io.holdfast.driver.data.CachedMapListener<{io.holdfast.driver.data.CachedMap%0},{io.holdfast.driver.data.CachedMap%1}>)
supr java.lang.Object

CLSS public abstract interface io.holdfast.driver.data.CachedMapListener<%0 extends java.lang.Object, %1 extends java.lang.Object>
 anno 0 java.lang.FunctionalInterface()
meth public abstract void onChanges(java.util.List<io.holdfast.driver.data.EntryChange<{io.holdfast.driver.data.CachedMapListener%0},{io.holdfast.driver.data.CachedMapListener%1}>>)
meth public void onUnusable(io.holdfast.driver.HoldfastException)

CLSS public abstract interface io.holdfast.driver.data.Codec<%0 extends java.lang.Object>
meth public abstract io.holdfast.driver.Bytes encode({io.holdfast.driver.data.Codec%0})
meth public abstract {io.holdfast.driver.data.Codec%0} decode(io.holdfast.driver.Bytes)

CLSS public final io.holdfast.driver.data.Codecs
meth public static <%0 extends java.lang.Enum<{%%0}>> io.holdfast.driver.data.Codec<{%%0}> enumeration(java.lang.Class<{%%0}>)
meth public static <%0 extends java.lang.Object> io.holdfast.driver.data.Codec<{%%0}> json(java.lang.Class<{%%0}>)
meth public static io.holdfast.driver.data.Codec<io.holdfast.driver.Bytes> bytes()
meth public static io.holdfast.driver.data.Codec<java.lang.Long> number()
meth public static io.holdfast.driver.data.Codec<java.lang.String> text()
supr java.lang.Object

CLSS public final io.holdfast.driver.data.Counter
meth public boolean compareAndSet(long,long)
meth public long add(long)
meth public long get()
meth public static io.holdfast.driver.data.Counter of(io.holdfast.driver.Connection,java.lang.String)
supr java.lang.Object

CLSS public final io.holdfast.driver.data.Delivery<%0 extends java.lang.Object>
meth public void acknowledge()
meth public void release()
meth public {io.holdfast.driver.data.Delivery%0} value()
supr java.lang.Object

CLSS public final io.holdfast.driver.data.EntryChange<%0 extends java.lang.Object, %1 extends java.lang.Object>
cons public init(java.util.Optional<io.holdfast.driver.data.StoreEntry<{io.holdfast.driver.data.EntryChange%0},{io.holdfast.driver.data.EntryChange%1}>>,java.util.Optional<io.holdfast.driver.data.StoreEntry<{io.holdfast.driver.data.EntryChange%0},{io.holdfast.driver.data.EntryChange%1}>>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.Optional<io.holdfast.driver.data.StoreEntry<{io.holdfast.driver.data.EntryChange%0},{io.holdfast.driver.data.EntryChange%1}>> after()
meth public java.util.Optional<io.holdfast.driver.data.StoreEntry<{io.holdfast.driver.data.EntryChange%0},{io.holdfast.driver.data.EntryChange%1}>> before()
meth public {io.holdfast.driver.data.EntryChange%0} key()
supr java.lang.Record

CLSS public final io.holdfast.driver.data.IdSequence
meth public long next()
meth public static io.holdfast.driver.data.IdSequence of(io.holdfast.driver.Connection,java.lang.String,int)
supr java.lang.Object

CLSS public final io.holdfast.driver.data.Publishers
meth public static java.util.concurrent.Flow$Publisher<io.holdfast.driver.KeyValue> range(io.holdfast.driver.Connection,io.holdfast.driver.RangeRequest)
meth public static java.util.concurrent.Flow$Publisher<io.holdfast.driver.data.WatchNotice> events(io.holdfast.driver.Connection,io.holdfast.driver.WatchRequest)
supr java.lang.Object

CLSS public final io.holdfast.driver.data.StoreEntry<%0 extends java.lang.Object, %1 extends java.lang.Object>
cons public init({io.holdfast.driver.data.StoreEntry%0},{io.holdfast.driver.data.StoreEntry%1},long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long revision()
meth public {io.holdfast.driver.data.StoreEntry%0} key()
meth public {io.holdfast.driver.data.StoreEntry%1} value()
supr java.lang.Record

CLSS public final io.holdfast.driver.data.StoreMap<%0 extends java.lang.Object, %1 extends java.lang.Object>
meth public io.holdfast.driver.data.CachedMap<{io.holdfast.driver.data.StoreMap%0},{io.holdfast.driver.data.StoreMap%1}> cached()
meth public java.util.Optional<io.holdfast.driver.data.StoreEntry<{io.holdfast.driver.data.StoreMap%0},{io.holdfast.driver.data.StoreMap%1}>> compute({io.holdfast.driver.data.StoreMap%0},java.util.function.Function<java.util.Optional<{io.holdfast.driver.data.StoreMap%1}>,java.util.Optional<{io.holdfast.driver.data.StoreMap%1}>>)
meth public java.util.Optional<io.holdfast.driver.data.StoreEntry<{io.holdfast.driver.data.StoreMap%0},{io.holdfast.driver.data.StoreMap%1}>> get({io.holdfast.driver.data.StoreMap%0})
meth public java.util.OptionalLong putIfAbsent({io.holdfast.driver.data.StoreMap%0},{io.holdfast.driver.data.StoreMap%1})
meth public java.util.OptionalLong remove({io.holdfast.driver.data.StoreMap%0})
meth public java.util.OptionalLong remove({io.holdfast.driver.data.StoreMap%0},long)
meth public java.util.OptionalLong replace({io.holdfast.driver.data.StoreMap%0},long,{io.holdfast.driver.data.StoreMap%1})
meth public java.util.stream.Stream<io.holdfast.driver.data.StoreEntry<{io.holdfast.driver.data.StoreMap%0},{io.holdfast.driver.data.StoreMap%1}>> entries()
meth public long put({io.holdfast.driver.data.StoreMap%0},{io.holdfast.driver.data.StoreMap%1})
meth public static <%0 extends java.lang.Object, %1 extends java.lang.Object> io.holdfast.driver.data.StoreMap<{%%0},{%%1}> of(io.holdfast.driver.Connection,java.lang.String,io.holdfast.driver.data.Codec<{%%0}>,io.holdfast.driver.data.Codec<{%%1}>)
supr java.lang.Object

CLSS public final io.holdfast.driver.data.StoreQueue<%0 extends java.lang.Object>
meth public io.holdfast.driver.data.Delivery<{io.holdfast.driver.data.StoreQueue%0}> take(io.holdfast.driver.Lease) throws java.lang.InterruptedException
meth public java.util.Optional<io.holdfast.driver.data.Delivery<{io.holdfast.driver.data.StoreQueue%0}>> poll(io.holdfast.driver.Lease)
meth public java.util.Optional<io.holdfast.driver.data.Delivery<{io.holdfast.driver.data.StoreQueue%0}>> poll(io.holdfast.driver.Lease,java.time.Duration) throws java.lang.InterruptedException
meth public java.util.Optional<{io.holdfast.driver.data.StoreQueue%0}> poll()
meth public java.util.Optional<{io.holdfast.driver.data.StoreQueue%0}> poll(java.time.Duration) throws java.lang.InterruptedException
meth public static <%0 extends java.lang.Object> io.holdfast.driver.data.StoreQueue<{%%0}> of(io.holdfast.driver.Connection,java.lang.String,io.holdfast.driver.data.Codec<{%%0}>)
meth public void put({io.holdfast.driver.data.StoreQueue%0})
meth public {io.holdfast.driver.data.StoreQueue%0} take() throws java.lang.InterruptedException
supr java.lang.Object

CLSS public abstract interface io.holdfast.driver.data.WatchNotice
innr public final static Connected
innr public final static Disconnected
innr public final static Events
innr public final static Progress
innr public final static Resync

CLSS public final static io.holdfast.driver.data.WatchNotice$Connected
 outer io.holdfast.driver.data.WatchNotice
cons public init(java.lang.String)
intf io.holdfast.driver.data.WatchNotice
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String endpoint()
supr java.lang.Record

CLSS public final static io.holdfast.driver.data.WatchNotice$Disconnected
 outer io.holdfast.driver.data.WatchNotice
cons public init(io.holdfast.driver.HoldfastException)
intf io.holdfast.driver.data.WatchNotice
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.HoldfastException cause()
supr java.lang.Record

CLSS public final static io.holdfast.driver.data.WatchNotice$Events
 outer io.holdfast.driver.data.WatchNotice
cons public init(io.holdfast.driver.WatchBatch)
intf io.holdfast.driver.data.WatchNotice
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.WatchBatch batch()
supr java.lang.Record

CLSS public final static io.holdfast.driver.data.WatchNotice$Progress
 outer io.holdfast.driver.data.WatchNotice
cons public init(long)
intf io.holdfast.driver.data.WatchNotice
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long revision()
supr java.lang.Record

CLSS public final static io.holdfast.driver.data.WatchNotice$Resync
 outer io.holdfast.driver.data.WatchNotice
cons public init(io.holdfast.driver.WatchResync)
intf io.holdfast.driver.data.WatchNotice
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.WatchResync resync()
supr java.lang.Record

CLSS abstract interface io.holdfast.driver.data.package-info

CLSS public abstract interface io.holdfast.driver.discovery.Registration
intf java.lang.AutoCloseable
meth public abstract boolean awaitListed(java.time.Duration) throws java.lang.InterruptedException
meth public abstract boolean isListed()
meth public abstract io.holdfast.driver.discovery.ServiceInstance instance()
meth public abstract void close()

CLSS public abstract interface io.holdfast.driver.discovery.RegistrationListener
 anno 0 java.lang.FunctionalInterface()
meth public abstract void onNotListed(io.holdfast.driver.HoldfastException)
meth public void onListed()

CLSS public final io.holdfast.driver.discovery.ServiceInstance
cons public init(java.lang.String,java.lang.String,int,java.util.Map<java.lang.String,java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int port()
meth public io.holdfast.driver.discovery.ServiceInstance withMetadata(java.util.Map<java.lang.String,java.lang.String>)
meth public java.lang.String address()
meth public java.lang.String id()
meth public java.util.Map<java.lang.String,java.lang.String> metadata()
meth public static io.holdfast.driver.discovery.ServiceInstance of(java.lang.String,java.lang.String,int)
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.discovery.ServiceList
intf java.lang.AutoCloseable
meth public abstract boolean awaitListing(java.time.Duration) throws java.lang.InterruptedException
meth public abstract java.util.List<io.holdfast.driver.discovery.ServiceInstance> instances()
meth public abstract java.util.Optional<io.holdfast.driver.discovery.ServiceInstance> leastRecentlyFailed()
meth public abstract java.util.Optional<io.holdfast.driver.discovery.ServiceInstance> next()
meth public abstract java.util.Optional<java.time.Instant> staleSince()
meth public abstract void close()
meth public abstract void reportFailure(io.holdfast.driver.discovery.ServiceInstance)

CLSS public abstract interface io.holdfast.driver.discovery.ServiceListener
 anno 0 java.lang.FunctionalInterface()
meth public abstract void onChange(java.util.List<io.holdfast.driver.discovery.ServiceInstance>)
meth public void onClosed(java.util.Optional<java.lang.Throwable>)
meth public void onUnusable(io.holdfast.driver.HoldfastException)

CLSS public final io.holdfast.driver.discovery.Services
meth public io.holdfast.driver.Watch watchNames(java.util.function.Consumer<java.util.List<java.lang.String>>)
meth public io.holdfast.driver.discovery.Registration register(java.lang.String,io.holdfast.driver.discovery.ServiceInstance)
meth public io.holdfast.driver.discovery.Registration register(java.lang.String,io.holdfast.driver.discovery.ServiceInstance,io.holdfast.driver.discovery.RegistrationListener)
meth public io.holdfast.driver.discovery.ServiceList list(java.lang.String)
meth public io.holdfast.driver.discovery.ServiceList list(java.lang.String,io.holdfast.driver.discovery.ServiceListener)
meth public io.holdfast.driver.discovery.Services registeringOnly(java.lang.String)
meth public io.holdfast.driver.discovery.Services withTtl(java.time.Duration)
meth public java.util.List<java.lang.String> names()
meth public static io.holdfast.driver.discovery.Services of(io.holdfast.driver.Connection)
meth public static io.holdfast.driver.discovery.Services of(io.holdfast.driver.Connection,java.lang.String)
supr java.lang.Object

CLSS abstract interface io.holdfast.driver.discovery.package-info

CLSS public abstract interface io.holdfast.driver.election.Candidacy
intf java.lang.AutoCloseable
meth public abstract boolean isLeading()
meth public abstract void close()

CLSS public final io.holdfast.driver.election.Election
meth public io.holdfast.driver.Watch observe(io.holdfast.driver.election.LeaderListener)
meth public io.holdfast.driver.election.Candidacy run(java.lang.String,io.holdfast.driver.election.LeaderTask)
meth public io.holdfast.driver.election.Election withTtl(java.time.Duration)
meth public io.holdfast.driver.election.Term campaign(java.lang.String) throws java.lang.InterruptedException
meth public java.util.Optional<io.holdfast.driver.election.Leader> leader()
meth public java.util.Optional<io.holdfast.driver.election.Term> campaign(java.lang.String,java.time.Duration) throws java.lang.InterruptedException
meth public java.util.concurrent.CompletableFuture<io.holdfast.driver.election.Term> campaignAsync(java.lang.String)
meth public static io.holdfast.driver.election.Election of(io.holdfast.driver.Connection,java.lang.String)
supr java.lang.Object

CLSS public abstract interface io.holdfast.driver.election.Elections
 anno 0 java.lang.FunctionalInterface()
meth public abstract io.holdfast.driver.election.Election election(java.lang.String)

CLSS public final io.holdfast.driver.election.Leader
cons public init(io.holdfast.driver.KeyValue)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.KeyValue keyValue()
meth public java.lang.String proclamation()
meth public long fencingToken()
supr java.lang.Record

CLSS public abstract interface io.holdfast.driver.election.LeaderListener
 anno 0 java.lang.FunctionalInterface()
meth public abstract void onLeader(java.util.Optional<io.holdfast.driver.election.Leader>)
meth public void onClosed(java.util.Optional<java.lang.Throwable>)

CLSS public abstract interface io.holdfast.driver.election.LeaderTask
 anno 0 java.lang.FunctionalInterface()
meth public abstract void lead(io.holdfast.driver.election.Term) throws java.lang.Exception

CLSS public abstract interface io.holdfast.driver.election.Term
innr public final static !enum End
intf java.lang.AutoCloseable
meth public abstract boolean isLeading()
meth public abstract io.holdfast.driver.Compare guard()
meth public abstract java.util.concurrent.CompletionStage<io.holdfast.driver.election.Term$End> ended()
meth public abstract java.util.concurrent.CompletionStage<java.lang.Void> resign()
meth public abstract long fencingToken()
meth public abstract void close()
meth public abstract void proclaim(java.lang.String)

CLSS public final static !enum io.holdfast.driver.election.Term$End
 outer io.holdfast.driver.election.Term
fld public final static io.holdfast.driver.election.Term$End EXPIRED
fld public final static io.holdfast.driver.election.Term$End REMOVED
fld public final static io.holdfast.driver.election.Term$End RESIGNED
meth public static io.holdfast.driver.election.Term$End valueOf(java.lang.String)
meth public static io.holdfast.driver.election.Term$End[] values()
supr java.lang.Enum<io.holdfast.driver.election.Term$End>

CLSS abstract interface io.holdfast.driver.election.package-info

CLSS public abstract interface io.holdfast.driver.lock.Acquirable
meth public abstract io.holdfast.driver.lock.Hold acquire() throws java.lang.InterruptedException
meth public abstract java.util.Optional<io.holdfast.driver.lock.Hold> tryAcquire()
meth public abstract java.util.Optional<io.holdfast.driver.lock.Hold> tryAcquire(java.time.Duration) throws java.lang.InterruptedException
meth public abstract java.util.concurrent.CompletionStage<io.holdfast.driver.lock.Hold> acquireAsync()

CLSS public abstract interface io.holdfast.driver.lock.Hold
intf java.lang.AutoCloseable
meth public abstract boolean isHeld()
meth public abstract io.holdfast.driver.Compare guard()
meth public abstract java.util.concurrent.CompletionStage<java.lang.Void> releaseAsync()
meth public abstract long fencingToken()
meth public abstract void close()
meth public abstract void onLost(io.holdfast.driver.LeaseListener)

CLSS public abstract interface io.holdfast.driver.lock.Locks
intf java.lang.AutoCloseable
meth public abstract io.holdfast.driver.lock.StoreLock lock(java.lang.String)
meth public abstract io.holdfast.driver.lock.StoreReadWriteLock readWriteLock(java.lang.String)
meth public abstract io.holdfast.driver.lock.StoreSemaphore semaphore(java.lang.String,int)
meth public abstract void close()
meth public static io.holdfast.driver.lock.Locks inMemory()
meth public static io.holdfast.driver.lock.Locks of(io.holdfast.driver.Connection)
meth public static io.holdfast.driver.lock.Locks of(io.holdfast.driver.Connection,java.time.Duration)

CLSS public abstract interface io.holdfast.driver.lock.StoreLock
intf io.holdfast.driver.lock.Acquirable
meth public abstract java.util.concurrent.locks.Lock asLock()

CLSS public abstract interface io.holdfast.driver.lock.StoreReadWriteLock
meth public abstract io.holdfast.driver.lock.StoreLock readLock()
meth public abstract io.holdfast.driver.lock.StoreLock writeLock()

CLSS public abstract interface io.holdfast.driver.lock.StoreSemaphore
intf io.holdfast.driver.lock.Acquirable
meth public abstract int permits()

CLSS abstract interface io.holdfast.driver.lock.package-info

CLSS abstract interface io.holdfast.driver.package-info

CLSS public abstract interface io.holdfast.driver.rollout.Alerts
innr public final static Alert
meth public abstract java.util.List<io.holdfast.driver.rollout.Alerts$Alert> clear(java.lang.String,java.lang.String)
meth public abstract java.util.List<io.holdfast.driver.rollout.Alerts$Alert> list(java.lang.String)

CLSS public final static io.holdfast.driver.rollout.Alerts$Alert
 outer io.holdfast.driver.rollout.Alerts
cons public init(java.lang.String,java.lang.String,java.lang.String,java.lang.String,java.lang.String,java.time.Instant,java.time.Instant,boolean)
meth public boolean ignored()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String fingerprint()
meth public java.lang.String layer()
meth public java.lang.String name()
meth public java.lang.String summary()
meth public java.lang.String user()
meth public java.time.Instant expires()
meth public java.time.Instant since()
supr java.lang.Record

CLSS public final io.holdfast.driver.rollout.ApprovalRule
cons public init(java.lang.String,java.util.Optional<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String prefix()
meth public java.util.Optional<java.lang.String> approverRole()
supr java.lang.Record

CLSS public final io.holdfast.driver.rollout.Deadline
cons public init(java.time.Duration,java.lang.String,java.util.Optional<java.time.Instant>,java.util.Optional<java.lang.String>,java.util.Optional<java.lang.String>,java.util.Optional<java.lang.String>,java.util.List<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String state()
meth public java.time.Duration duration()
meth public java.util.List<java.lang.String> properties()
meth public java.util.Optional<java.lang.String> cancelRequestedBy()
meth public java.util.Optional<java.lang.String> detail()
meth public java.util.Optional<java.lang.String> rollout()
meth public java.util.Optional<java.time.Instant> due()
supr java.lang.Record

CLSS public final io.holdfast.driver.rollout.Draft
cons public init(java.lang.String,java.lang.String,java.lang.String,java.util.List<io.holdfast.driver.rollout.KeyChange>,boolean)
meth public !varargs static io.holdfast.driver.rollout.Draft of(java.lang.String,java.lang.String,java.lang.String,io.holdfast.driver.rollout.KeyChange[])
meth public boolean replace()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String message()
meth public java.lang.String name()
meth public java.lang.String target()
meth public java.util.List<io.holdfast.driver.rollout.KeyChange> changes()
supr java.lang.Record

CLSS public final io.holdfast.driver.rollout.KeyChange
cons public init(io.holdfast.driver.Bytes,java.util.Optional<io.holdfast.driver.rollout.Value>,java.util.OptionalLong)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.Bytes key()
meth public io.holdfast.driver.rollout.KeyChange ifUnchangedSince(long)
meth public java.util.Optional<io.holdfast.driver.rollout.Value> value()
meth public java.util.OptionalLong modRevision()
meth public static io.holdfast.driver.rollout.KeyChange delete(java.lang.String)
meth public static io.holdfast.driver.rollout.KeyChange put(java.lang.String,java.lang.String)
supr java.lang.Record

CLSS public final io.holdfast.driver.rollout.KeyDiff
cons public init(io.holdfast.driver.Bytes,java.util.Optional<io.holdfast.driver.rollout.Value>,java.util.Optional<io.holdfast.driver.rollout.Value>,boolean,boolean)
meth public boolean conflict()
meth public boolean masked()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.Bytes key()
meth public java.util.Optional<io.holdfast.driver.rollout.Value> after()
meth public java.util.Optional<io.holdfast.driver.rollout.Value> before()
supr java.lang.Record

CLSS public final io.holdfast.driver.rollout.Plan
cons public init(java.lang.String,java.time.Duration,java.time.Duration)
cons public init(java.lang.String,java.time.Duration,java.time.Duration,boolean,boolean,java.time.Duration,boolean)
fld public final static io.holdfast.driver.rollout.Plan AT_ONCE
meth public boolean ignoreAlerts()
meth public boolean requireTried()
meth public boolean restart()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.rollout.Plan ignoringAlerts()
meth public io.holdfast.driver.rollout.Plan requiringTried()
meth public io.holdfast.driver.rollout.Plan withRestart(java.time.Duration)
meth public java.lang.String stages()
meth public java.time.Duration bake()
meth public java.time.Duration reportTimeout()
meth public java.time.Duration startTimeout()
meth public static io.holdfast.driver.rollout.Plan staged(java.lang.String,java.time.Duration)
supr java.lang.Record

CLSS public final io.holdfast.driver.rollout.Rollout
cons public init(java.lang.String,io.holdfast.driver.rollout.Rollout$State,io.holdfast.driver.rollout.Rollout$Content,java.util.Optional<io.holdfast.driver.rollout.Rollout$Run>,java.util.List<io.holdfast.driver.rollout.Rollout$Instance>,int,java.util.List<io.holdfast.driver.Bytes>)
cons public init(java.lang.String,io.holdfast.driver.rollout.Rollout$State,io.holdfast.driver.rollout.Rollout$Content,java.util.Optional<io.holdfast.driver.rollout.Rollout$Run>,java.util.List<io.holdfast.driver.rollout.Rollout$Instance>,int,java.util.List<io.holdfast.driver.Bytes>,io.holdfast.driver.rollout.Rollout$Findings)
innr public final static !enum Health
innr public final static !enum Phase
innr public final static !enum State
innr public final static Content
innr public final static Evidence
innr public final static Findings
innr public final static Instance
innr public final static Names
innr public final static Rejection
innr public final static Run
innr public final static Skip
innr public final static Stage
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int instanceCount()
meth public io.holdfast.driver.rollout.Rollout$Content draft()
meth public io.holdfast.driver.rollout.Rollout$Findings findings()
meth public io.holdfast.driver.rollout.Rollout$State state()
meth public java.lang.String name()
meth public java.util.List<io.holdfast.driver.Bytes> conflicts()
meth public java.util.List<io.holdfast.driver.rollout.Rollout$Instance> instances()
meth public java.util.Optional<io.holdfast.driver.rollout.Rollout$Run> run()
supr java.lang.Record

CLSS public final static io.holdfast.driver.rollout.Rollout$Content
 outer io.holdfast.driver.rollout.Rollout
cons public init(java.lang.String,java.lang.String,java.lang.String,java.util.Optional<java.lang.String>,java.time.Instant,int,java.util.List<java.lang.String>,java.util.Optional<java.lang.String>,boolean)
cons public init(java.lang.String,java.lang.String,java.lang.String,java.util.Optional<java.lang.String>,java.time.Instant,int,java.util.List<java.lang.String>,java.util.Optional<java.lang.String>,boolean,java.util.Optional<io.holdfast.driver.rollout.Rollout$Rejection>)
cons public init(java.lang.String,java.lang.String,java.lang.String,java.util.Optional<java.lang.String>,java.time.Instant,int,java.util.List<java.lang.String>,java.util.Optional<java.lang.String>,boolean,java.util.Optional<io.holdfast.driver.rollout.Rollout$Rejection>,java.util.Optional<io.holdfast.driver.rollout.Deadline>)
meth public boolean needsApproval()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int keys()
meth public java.lang.String id()
meth public java.lang.String message()
meth public java.lang.String target()
meth public java.time.Instant created()
meth public java.util.List<java.lang.String> layers()
meth public java.util.Optional<io.holdfast.driver.rollout.Deadline> deadline()
meth public java.util.Optional<io.holdfast.driver.rollout.Rollout$Rejection> rejection()
meth public java.util.Optional<java.lang.String> approver()
meth public java.util.Optional<java.lang.String> author()
supr java.lang.Record

CLSS public final static io.holdfast.driver.rollout.Rollout$Evidence
 outer io.holdfast.driver.rollout.Rollout
cons public init(java.lang.String,java.lang.String,java.lang.String,io.holdfast.driver.rollout.Rollout$Names)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.rollout.Rollout$Names instances()
meth public java.lang.String detail()
meth public java.lang.String property()
meth public java.lang.String state()
supr java.lang.Record

CLSS public final static io.holdfast.driver.rollout.Rollout$Findings
 outer io.holdfast.driver.rollout.Rollout
cons public init(java.util.Optional<java.lang.String>,java.util.List<io.holdfast.driver.rollout.Rollout$Evidence>,io.holdfast.driver.rollout.Rollout$Names,io.holdfast.driver.rollout.Rollout$Names,io.holdfast.driver.rollout.Rollout$Names)
cons public init(java.util.Optional<java.lang.String>,java.util.List<io.holdfast.driver.rollout.Rollout$Evidence>,io.holdfast.driver.rollout.Rollout$Names,io.holdfast.driver.rollout.Rollout$Names,io.holdfast.driver.rollout.Rollout$Names,io.holdfast.driver.rollout.Rollout$Names)
cons public init(java.util.Optional<java.lang.String>,java.util.List<io.holdfast.driver.rollout.Rollout$Evidence>,io.holdfast.driver.rollout.Rollout$Names,io.holdfast.driver.rollout.Rollout$Names,io.holdfast.driver.rollout.Rollout$Names,io.holdfast.driver.rollout.Rollout$Names,io.holdfast.driver.rollout.Rollout$Names,boolean,int,java.util.Optional<java.lang.String>)
fld public final static io.holdfast.driver.rollout.Rollout$Findings NONE
meth public boolean restarting()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int unconfirmed()
meth public io.holdfast.driver.rollout.Rollout$Names awaitingRestart()
meth public io.holdfast.driver.rollout.Rollout$Names restartCandidates()
meth public io.holdfast.driver.rollout.Rollout$Names stillRunning()
meth public io.holdfast.driver.rollout.Rollout$Names unread()
meth public io.holdfast.driver.rollout.Rollout$Names withoutEvidence()
meth public java.util.List<io.holdfast.driver.rollout.Rollout$Evidence> evidence()
meth public java.util.Optional<java.lang.String> revertedBy()
meth public java.util.Optional<java.lang.String> waitingFor()
supr java.lang.Record

CLSS public final static !enum io.holdfast.driver.rollout.Rollout$Health
 outer io.holdfast.driver.rollout.Rollout
fld public final static io.holdfast.driver.rollout.Rollout$Health FAILED
fld public final static io.holdfast.driver.rollout.Rollout$Health HEALTHY
fld public final static io.holdfast.driver.rollout.Rollout$Health INELIGIBLE
fld public final static io.holdfast.driver.rollout.Rollout$Health NOT_READY
fld public final static io.holdfast.driver.rollout.Rollout$Health PENDING
fld public final static io.holdfast.driver.rollout.Rollout$Health WAITING
meth public static io.holdfast.driver.rollout.Rollout$Health valueOf(java.lang.String)
meth public static io.holdfast.driver.rollout.Rollout$Health[] values()
supr java.lang.Enum<io.holdfast.driver.rollout.Rollout$Health>

CLSS public final static io.holdfast.driver.rollout.Rollout$Instance
 outer io.holdfast.driver.rollout.Rollout
cons public init(java.lang.String,java.lang.String,java.util.List<java.lang.String>,long,io.holdfast.driver.rollout.Rollout$Health,java.util.Optional<java.lang.String>)
cons public init(java.lang.String,java.lang.String,java.util.List<java.lang.String>,long,io.holdfast.driver.rollout.Rollout$Health,java.util.Optional<java.lang.String>,java.util.Optional<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.rollout.Rollout$Health health()
meth public java.lang.String application()
meth public java.lang.String name()
meth public java.util.List<java.lang.String> labels()
meth public java.util.Optional<java.lang.String> failure()
meth public java.util.Optional<java.lang.String> id()
meth public long revision()
supr java.lang.Record

CLSS public final static io.holdfast.driver.rollout.Rollout$Names
 outer io.holdfast.driver.rollout.Rollout
cons public init(int,java.util.List<java.lang.String>)
fld public final static io.holdfast.driver.rollout.Rollout$Names NONE
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int count()
meth public java.util.List<java.lang.String> names()
supr java.lang.Record

CLSS public final static !enum io.holdfast.driver.rollout.Rollout$Phase
 outer io.holdfast.driver.rollout.Rollout
fld public final static io.holdfast.driver.rollout.Rollout$Phase BAKING
fld public final static io.holdfast.driver.rollout.Rollout$Phase CHOOSING
fld public final static io.holdfast.driver.rollout.Rollout$Phase CONFIRMING
fld public final static io.holdfast.driver.rollout.Rollout$Phase DELIVERING
fld public final static io.holdfast.driver.rollout.Rollout$Phase NONE
meth public static io.holdfast.driver.rollout.Rollout$Phase valueOf(java.lang.String)
meth public static io.holdfast.driver.rollout.Rollout$Phase[] values()
supr java.lang.Enum<io.holdfast.driver.rollout.Rollout$Phase>

CLSS public final static io.holdfast.driver.rollout.Rollout$Rejection
 outer io.holdfast.driver.rollout.Rollout
cons public init(java.lang.String,java.lang.String,java.time.Instant)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String message()
meth public java.lang.String user()
meth public java.time.Instant time()
supr java.lang.Record

CLSS public final static io.holdfast.driver.rollout.Rollout$Run
 outer io.holdfast.driver.rollout.Rollout
cons public init(java.util.List<io.holdfast.driver.rollout.Rollout$Stage>,int,io.holdfast.driver.rollout.Rollout$Phase,java.time.Duration,int,java.util.Optional<java.lang.String>,java.time.Instant,java.util.Optional<java.time.Instant>,java.util.Optional<java.lang.String>)
cons public init(java.util.List<io.holdfast.driver.rollout.Rollout$Stage>,int,io.holdfast.driver.rollout.Rollout$Phase,java.time.Duration,int,java.util.Optional<java.lang.String>,java.time.Instant,java.util.Optional<java.time.Instant>,java.util.Optional<java.lang.String>,boolean,boolean)
cons public init(java.util.List<io.holdfast.driver.rollout.Rollout$Stage>,int,io.holdfast.driver.rollout.Rollout$Phase,java.time.Duration,int,java.util.Optional<java.lang.String>,java.time.Instant,java.util.Optional<java.time.Instant>,java.util.Optional<java.lang.String>,boolean,boolean,java.util.Optional<io.holdfast.driver.rollout.Rollout$Skip>)
meth public boolean requireTried()
meth public boolean restart()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int chosen()
meth public int stage()
meth public io.holdfast.driver.rollout.Rollout$Phase phase()
meth public java.time.Duration baked()
meth public java.time.Instant started()
meth public java.util.List<io.holdfast.driver.rollout.Rollout$Stage> stages()
meth public java.util.Optional<io.holdfast.driver.rollout.Rollout$Skip> approvalSkipped()
meth public java.util.Optional<java.lang.String> reason()
meth public java.util.Optional<java.lang.String> startedBy()
meth public java.util.Optional<java.time.Instant> ended()
supr java.lang.Record

CLSS public final static io.holdfast.driver.rollout.Rollout$Skip
 outer io.holdfast.driver.rollout.Rollout
cons public init(java.lang.String,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String reason()
meth public java.lang.String user()
supr java.lang.Record

CLSS public final static io.holdfast.driver.rollout.Rollout$Stage
 outer io.holdfast.driver.rollout.Rollout
cons public init(java.lang.String,java.time.Duration)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String selector()
meth public java.time.Duration bake()
supr java.lang.Record

CLSS public final static !enum io.holdfast.driver.rollout.Rollout$State
 outer io.holdfast.driver.rollout.Rollout
fld public final static io.holdfast.driver.rollout.Rollout$State COMPLETED
fld public final static io.holdfast.driver.rollout.Rollout$State DRAFT
fld public final static io.holdfast.driver.rollout.Rollout$State PAUSED
fld public final static io.holdfast.driver.rollout.Rollout$State ROLLED_BACK
fld public final static io.holdfast.driver.rollout.Rollout$State RUNNING
meth public boolean isActive()
meth public static io.holdfast.driver.rollout.Rollout$State valueOf(java.lang.String)
meth public static io.holdfast.driver.rollout.Rollout$State[] values()
supr java.lang.Enum<io.holdfast.driver.rollout.Rollout$State>

CLSS public abstract interface io.holdfast.driver.rollout.Rollouts
fld public final static int BYTES_MAX = 8388608
fld public final static int KEYS_MAX = 10000
innr public final static Applied
innr public final static Joined
innr public final static Joining
innr public final static Overlay
meth public abstract io.holdfast.driver.rollout.Rollout abort(java.lang.String,java.lang.String)
meth public abstract io.holdfast.driver.rollout.Rollout approve(java.lang.String,java.lang.String)
meth public abstract io.holdfast.driver.rollout.Rollout create(io.holdfast.driver.rollout.Draft)
meth public abstract io.holdfast.driver.rollout.Rollout pause(java.lang.String)
meth public abstract io.holdfast.driver.rollout.Rollout promote(java.lang.String)
meth public abstract io.holdfast.driver.rollout.Rollout resume(java.lang.String)
meth public abstract io.holdfast.driver.rollout.Rollout revert(java.lang.String,boolean)
meth public abstract io.holdfast.driver.rollout.Rollout start(java.lang.String,io.holdfast.driver.rollout.Plan)
meth public abstract io.holdfast.driver.rollout.Rollouts$Applied apply(java.util.List<io.holdfast.driver.rollout.KeyChange>)
meth public abstract io.holdfast.driver.rollout.Rollouts$Overlay overlay(java.lang.String)
meth public abstract java.util.List<io.holdfast.driver.rollout.ApprovalRule> approvalRules()
meth public abstract java.util.List<io.holdfast.driver.rollout.KeyDiff> diff(java.lang.String,boolean)
meth public abstract java.util.List<io.holdfast.driver.rollout.Rollout> list(java.lang.String)
meth public abstract java.util.Optional<io.holdfast.driver.rollout.Rollout> get(java.lang.String)
meth public abstract void delete(java.lang.String)
meth public abstract void removeApproval(java.lang.String)
meth public abstract void requireApproval(io.holdfast.driver.rollout.ApprovalRule)
meth public io.holdfast.driver.admin.Plan plan(java.lang.String,io.holdfast.driver.admin.Plan$Options)
meth public io.holdfast.driver.rollout.Rollout cancelDeadline(java.lang.String)
meth public io.holdfast.driver.rollout.Rollout createTemporary(io.holdfast.driver.rollout.Draft,java.time.Duration)
meth public io.holdfast.driver.rollout.Rollout reject(java.lang.String,java.lang.String,java.lang.String)
meth public io.holdfast.driver.rollout.Rollout revertAndRestart(java.lang.String,boolean)
meth public io.holdfast.driver.rollout.Rollout revertWithoutRestarts(java.lang.String,boolean)
meth public io.holdfast.driver.rollout.Rollout startAndRestart(java.lang.String,io.holdfast.driver.rollout.Plan,boolean)
meth public io.holdfast.driver.rollout.Rollouts$Joined join(io.holdfast.driver.rollout.Rollouts$Joining)
meth public java.util.List<io.holdfast.driver.rollout.Rollout> listReaching(java.lang.String)
meth public java.util.Optional<io.holdfast.driver.rollout.Rollout> restart(java.lang.String,java.time.Duration,boolean)

CLSS public final static io.holdfast.driver.rollout.Rollouts$Applied
 outer io.holdfast.driver.rollout.Rollouts
cons public init(long,java.util.List<io.holdfast.driver.Bytes>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.Bytes> conflicts()
meth public long revision()
supr java.lang.Record

CLSS public final static io.holdfast.driver.rollout.Rollouts$Joined
 outer io.holdfast.driver.rollout.Rollouts
cons public init(long,java.util.Map<java.lang.String,java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.Map<java.lang.String,java.lang.String> assignments()
meth public long revision()
supr java.lang.Record

CLSS public final static io.holdfast.driver.rollout.Rollouts$Joining
 outer io.holdfast.driver.rollout.Rollouts
cons public init(java.lang.String,java.lang.String,java.lang.String,java.util.Map<java.lang.String,java.lang.String>,java.util.List<java.lang.String>,java.util.List<java.lang.String>,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String application()
meth public java.lang.String id()
meth public java.lang.String name()
meth public java.util.List<java.lang.String> prefixes()
meth public java.util.List<java.lang.String> profiles()
meth public java.util.Map<java.lang.String,java.lang.String> labels()
meth public long lease()
supr java.lang.Record

CLSS public final static io.holdfast.driver.rollout.Rollouts$Overlay
 outer io.holdfast.driver.rollout.Rollouts
cons public init(java.util.List<io.holdfast.driver.rollout.KeyChange>,java.util.OptionalLong)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.holdfast.driver.rollout.KeyChange> changes()
meth public java.util.OptionalLong completedRevision()
supr java.lang.Record

CLSS public final io.holdfast.driver.rollout.Value
cons public init(io.holdfast.driver.Bytes,java.util.Optional<io.holdfast.driver.Bytes>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.holdfast.driver.Bytes bytes()
meth public java.util.Optional<io.holdfast.driver.Bytes> contentType()
supr java.lang.Record

CLSS abstract interface io.holdfast.driver.rollout.package-info

CLSS public abstract interface java.io.Serializable

CLSS public abstract interface java.lang.AutoCloseable
meth public abstract void close() throws java.lang.Exception

CLSS public abstract interface java.lang.Comparable<%0 extends java.lang.Object>
meth public abstract int compareTo({java.lang.Comparable%0})

CLSS public abstract java.lang.Enum<%0 extends java.lang.Enum<{java.lang.Enum%0}>>
cons protected init(java.lang.String,int)
innr public final static EnumDesc
intf java.io.Serializable
intf java.lang.Comparable<{java.lang.Enum%0}>
intf java.lang.constant.Constable
meth protected final java.lang.Object clone() throws java.lang.CloneNotSupportedException
meth protected final void finalize()
meth public final boolean equals(java.lang.Object)
meth public final int compareTo({java.lang.Enum%0})
meth public final int hashCode()
meth public final int ordinal()
meth public final java.lang.Class<{java.lang.Enum%0}> getDeclaringClass()
meth public final java.lang.String name()
meth public final java.util.Optional<java.lang.Enum$EnumDesc<{java.lang.Enum%0}>> describeConstable()
meth public java.lang.String toString()
meth public static <%0 extends java.lang.Enum<{%%0}>> {%%0} valueOf(java.lang.Class<{%%0}>,java.lang.String)
supr java.lang.Object

CLSS public java.lang.Exception
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
supr java.lang.Throwable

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

CLSS public java.lang.RuntimeException
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
supr java.lang.Exception

CLSS public java.lang.Throwable
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
intf java.io.Serializable
meth public final java.lang.Throwable[] getSuppressed()
meth public final void addSuppressed(java.lang.Throwable)
meth public java.lang.StackTraceElement[] getStackTrace()
meth public java.lang.String getLocalizedMessage()
meth public java.lang.String getMessage()
meth public java.lang.String toString()
meth public java.lang.Throwable fillInStackTrace()
meth public java.lang.Throwable getCause()
meth public java.lang.Throwable initCause(java.lang.Throwable)
meth public void printStackTrace()
meth public void printStackTrace(java.io.PrintStream)
meth public void printStackTrace(java.io.PrintWriter)
meth public void setStackTrace(java.lang.StackTraceElement[])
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

CLSS public abstract interface java.lang.constant.Constable
meth public abstract java.util.Optional<? extends java.lang.constant.ConstantDesc> describeConstable()
