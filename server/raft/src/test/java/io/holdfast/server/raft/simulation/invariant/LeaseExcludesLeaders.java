package io.holdfast.server.raft.simulation.invariant;

import io.holdfast.server.raft.Ready;
import io.holdfast.server.raft.simulation.SimulatedNode;
import io.holdfast.server.raft.simulation.SimulationFailure;

/** While a leader's lease holds, nobody is elected in a later term. */
final class LeaseExcludesLeaders implements Invariant {
  @Override
  public void stepped(Cluster cluster, SimulatedNode node, Ready ready) {
    if (!ready.status().isLeader()) {
      return;
    }
    for (SimulatedNode other : cluster.nodes()) {
      if (other != node && other.hasLease() && other.status().term() < ready.status().term()) {
        throw new SimulationFailure(
            "a lease excludes other leaders",
            "member "
                + node.id()
                + " leads in term "
                + ready.status().term()
                + " while member "
                + other.id()
                + " has a lease in term "
                + other.status().term());
      }
    }
  }
}
