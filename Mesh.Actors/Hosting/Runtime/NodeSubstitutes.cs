using Mesh.Membership;
using Mesh.Primitives;
using Microsoft.AspNetCore.Connections;

namespace Mesh.Hosting;

/// <summary>What tests give a node in place of its own clock and sockets. No other node has it.</summary>
/// <param name="Clock">Measures links, leases and membership.</param>
/// <param name="RequestClock">Measures requests, and the keys that they use.</param>
/// <param name="Connect">Opens a connection to the data plane of a member; null for the usual way.</param>
/// <param name="Hocon">What the actor system uses instead of its own parts.</param>
/// <param name="Pool">Runs the requests of keys and the writes of connections; null for the threads of this process.</param>
/// <param name="Tracker">Follows all other work of the node; null outside a test cluster.</param>
/// <param name="TestClock">The test's clock, if it does not run in real time. <c>max-queue-wait</c> then ignores the machine's speed.</param>
internal sealed record NodeSubstitutes(
    TimeProvider Clock,
    TimeProvider RequestClock,
    Func<MeshMember, CancellationToken, Task<ConnectionContext>>? Connect,
    string Hocon,
    Action<IThreadPoolWorkItem>? Pool = null,
    WorkTracker? Tracker = null,
    TimeProvider? TestClock = null);
