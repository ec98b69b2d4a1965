package io.holdfast.springtests.kotlin

import java.net.URI
import org.springframework.beans.factory.annotation.Value

/** Keeps three values in lazy properties, and reads the fourth at each use. */
class LazyTarget {
    @Value("\${lazy.url:http://a}") lateinit var url: String
    @Value("\${lazy.port:1}") var port = 0
    @Value("\${lazy.path:a}") private var path = ""
    @Value("\${lazy.label:a}") var label = ""

    val current = { label }
    val target by lazy { URI(url) }

    // The annotation has the lambda compiled to a class, as Kotlin 1 does with every lambda.
    val address by lazy(LazyThreadSafetyMode.NONE) @JvmSerializableLambda { "localhost:$port" }
    val segments by lazy(::split)

    private fun split() = path.split("/")
}
