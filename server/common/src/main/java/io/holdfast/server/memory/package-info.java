/**
 * How the heap is divided ({@link io.holdfast.server.memory.MemoryPlan}), and the one budget from
 * which requests, responses and watch events reserve their bytes ({@link
 * io.holdfast.server.memory.MemoryBudget}). Any thread; nothing here blocks.
 */
package io.holdfast.server.memory;
