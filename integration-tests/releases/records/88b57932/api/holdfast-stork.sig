#Signature file v4.1
#Version 

CLSS abstract interface io.holdfast.stork.package-info
