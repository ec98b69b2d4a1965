#Signature file v4.1
#Version 

CLSS abstract interface io.holdfast.springcloud.package-info
