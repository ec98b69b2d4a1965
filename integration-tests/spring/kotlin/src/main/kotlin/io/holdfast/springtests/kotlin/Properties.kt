package io.holdfast.springtests.kotlin

import jakarta.validation.Valid
import jakarta.validation.constraints.Max
import jakarta.validation.constraints.Min
import jakarta.validation.constraints.NotBlank
import java.time.Duration
import org.springframework.beans.factory.annotation.Value
import org.springframework.boot.context.properties.ConfigurationProperties
import org.springframework.boot.context.properties.bind.DefaultValue
import org.springframework.validation.annotation.Validated

@Validated
@ConfigurationProperties("pool")
data class Pool(
    val name: String,
    val port: Int,
    val note: String?,
    val hosts: List<String>,
    @field:Valid val login: Login,
    @field:Valid val proxy: Login?,
    @DefaultValue("eu") val region: String,
    @field:Min(1) val size: Int = 4,
    @get:Max(9) val spare: Int = 1,
    @Min(1) val unchecked: Int = 1,
    @field:NotBlank val label: String = "main",
    val timeout: Duration = Duration.ofSeconds(1),
    val isFair: Boolean = false,
    @field:Valid val retry: Retry = Retry(),
    @field:Valid val replicas: List<Login> = emptyList(),
    val limits: Map<String, Int> = emptyMap(),
) {
    data class Login(val user: String, @field:Min(1) val attempts: Int = 3)

    data class Retry(@field:Min(1) val times: Int = 2, @field:NotBlank val mode: String = "fixed")
}

/** Kotlin adds a constructor without parameters, because each parameter has a default. */
@Validated
@ConfigurationProperties("cache")
data class CacheLimits(@field:Min(1) val size: Int = 4, @field:NotBlank val owner: String = "")

@Validated
@ConfigurationProperties("mailer")
class Mailer {
    lateinit var host: String

    @NotBlank lateinit var sender: String

    @Min(1) var port: Int = 25

    var signature: String? = null

    var isSecure: Boolean = false
}

class Sender(
    @Value("\${sender.threads}") val threads: Int,
    @Value("\${sender.queue:8}") val queue: Int = 2,
) {
    @Value("\${sender.greeting}") lateinit var greeting: String

    @Value("\${sender.limit:#{null}}") var limit: Int? = null
}
