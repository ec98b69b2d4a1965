#Signature file v4.1
#Version 

CLSS public final io.holdfast.jdbc.HoldfastDriver
cons public init()
intf java.sql.Driver
meth public boolean acceptsURL(java.lang.String)
meth public boolean jdbcCompliant()
meth public int getMajorVersion()
meth public int getMinorVersion()
meth public java.sql.Connection connect(java.lang.String,java.util.Properties) throws java.sql.SQLException
meth public java.sql.DriverPropertyInfo[] getPropertyInfo(java.lang.String,java.util.Properties)
meth public java.util.logging.Logger getParentLogger() throws java.sql.SQLFeatureNotSupportedException
supr java.lang.Object

CLSS abstract interface io.holdfast.jdbc.package-info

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

CLSS public abstract interface java.sql.Driver
meth public abstract boolean acceptsURL(java.lang.String) throws java.sql.SQLException
meth public abstract boolean jdbcCompliant()
meth public abstract int getMajorVersion()
meth public abstract int getMinorVersion()
meth public abstract java.sql.Connection connect(java.lang.String,java.util.Properties) throws java.sql.SQLException
meth public abstract java.sql.DriverPropertyInfo[] getPropertyInfo(java.lang.String,java.util.Properties) throws java.sql.SQLException
meth public abstract java.util.logging.Logger getParentLogger() throws java.sql.SQLFeatureNotSupportedException
