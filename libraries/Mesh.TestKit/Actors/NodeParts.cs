using System.Collections.Concurrent;
using Akka.Configuration;
using Mesh.TestKit.Network;
using Mesh.TestKit.Time;

namespace Mesh.TestKit.Actors;

/// <summary>What the test kit gives one start of a node in place of time, threads and sockets.</summary>
/// <remarks>
/// Akka creates its scheduler, executors, failure detectors and transport by the names of their types. They find their node's parts by an
/// id in the configuration.
/// </remarks>
internal sealed class NodeParts : IDisposable
{
    private const string Key = "mesh-test-node";

    private static readonly ConcurrentDictionary<string, NodeParts> Known = new();

    private readonly string _id = Guid.NewGuid().ToString("N");

    public NodeParts() => Known[_id] = this;

    /// <summary>Whether the node lives.</summary>
    public required NodeLife Life { get; init; }

    /// <summary>The work of the node's cluster.</summary>
    public required PendingWork Work { get; init; }

    /// <summary>The connections of the node's cluster.</summary>
    public required MemoryNetwork Network { get; init; }

    /// <summary>For heartbeats, leases and elections.</summary>
    public required TimeProvider ClusterTime { get; init; }

    /// <summary>For requests: the test's clock, and real time.</summary>
    public required TimeProvider RequestTime { get; init; }

    /// <summary>For what creates and stops the actors of keys: the test's clock, and the cluster's.</summary>
    public required TimeProvider KeyTime { get; init; }

    /// <inheritdoc cref="Hosting.NodeSubstitutes.TestClock"/>
    public TimeProvider? TestClock { get; init; }

    /// <summary>For services: the test's clock.</summary>
    public required TimeProvider ServiceTime { get; init; }

    /// <summary>Whether the test has registered its own instance of the meter factory, which the node must not dispose of.</summary>
    public bool HasMetersOfTest { get; set; }

    /// <summary>The settings by which Akka uses these parts.</summary>
    public string Hocon => $$"""
        akka {
          {{Key}} = "{{_id}}"
          scheduler.implementation = "Mesh.TestKit.Actors.NodeScheduler, Mesh.TestKit"
          actor.default-dispatcher.executor = "Mesh.TestKit.Actors.CountedExecutorConfigurator, Mesh.TestKit"
          actor.internal-dispatcher.executor = "Mesh.TestKit.Actors.CountedExecutorConfigurator, Mesh.TestKit"
          actor.mesh-keyed-dispatcher.executor = "Mesh.TestKit.Actors.CountedExecutorConfigurator, Mesh.TestKit"
          remote {
            default-remote-dispatcher.executor = "Mesh.TestKit.Actors.CountedExecutorConfigurator, Mesh.TestKit"
            backoff-remote-dispatcher.executor = "Mesh.TestKit.Actors.CountedExecutorConfigurator, Mesh.TestKit"
            dot-netty.tcp.transport-class = "Mesh.TestKit.Actors.MemoryTransport, Mesh.TestKit"
            # Measured in real time, while heartbeats stand still.
            transport-failure-detector.acceptable-heartbeat-pause = 10d
            watch-failure-detector.acceptable-heartbeat-pause = 10d
          }
          cluster {
            failure-detector {
              implementation-class = "Mesh.TestKit.Actors.ClusterFailureDetector, Mesh.TestKit"
              {{Key}} = "{{_id}}"
            }
            # Akka measures it in real time: the cluster's own would be over before.
            split-brain-resolver.stable-after = 1ms
          }
          coordinated-shutdown.run-by-actor-system-terminate = off
        }
        """;

    /// <summary>Runs an item of the node on the thread pool, counted, unless the node was killed before.</summary>
    public void Run(IThreadPoolWorkItem item)
    {
        if (Life.IsAlive)
        {
            Work.Queue(new OfNode(Life, item), isRequired: true);
        }
    }

    /// <summary>Finds the parts of a node.</summary>
    /// <param name="section">A section that has the id.</param>
    public static NodeParts Of(Config section) => Known[section.GetString(Key)];

    public void Dispose() => Known.TryRemove(_id, out _);

    private sealed class OfNode(NodeLife life, IThreadPoolWorkItem item) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            if (life.IsAlive)
            {
                item.Execute();
            }
        }
    }
}
