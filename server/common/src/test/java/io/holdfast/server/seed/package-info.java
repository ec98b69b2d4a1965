/** Seeds of simulations and properties: how many of them run, and how one runs again. */
package io.holdfast.server.seed;
