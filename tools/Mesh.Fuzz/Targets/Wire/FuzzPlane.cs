using System.Collections.Frozen;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Transport;
using Microsoft.Extensions.Logging;

namespace Mesh.Fuzz.Targets.Wire;

/// <summary>What the connections of a node share, with an echo service. Its log must not contain raw input.</summary>
internal sealed class FuzzPlane
{
    private static readonly MeshOptions Options = MeshOptionsReader.Read(ConfigurationFactory.ParseString(
        "mesh.node { name = node1, data-port = 0, seeds = [\"127.0.0.1:4053\"] }")).Options!;

    private readonly StrictLog _log = new();

    public FuzzPlane()
    {
        var clock = new StoppedClock();
        Plane = new DataPlane(
            new NodeContext(Options.Node.Name, clock, _log),
            Options.DataPlane,
            new NodeLeases(Options.Node, Options.Lease, clock),
            new StateGossip(clock),
            new ServiceHosts([new Echo(clock)]))
        {
            Self = new Hello(Mesh.Transport.Wire.MinVersion, Mesh.Transport.Wire.MaxVersion, "mesh", WireSeeds.Listener, WireSeeds.Listener, 7),
        };
        Plane.States.Self = WireSeeds.Listener;
        Plane.States.IsRelaying = true;
        Plane.States.RetainMembers(new[] { WireSeeds.Listener, WireSeeds.Dialler, WireSeeds.Other }.ToFrozenSet());
    }

    public DataPlane Plane { get; }

    /// <summary>The first log line that is not allowed; null for none.</summary>
    public string? Fault => _log.Fault;

    private sealed class Echo(TimeProvider clock) : ServiceHost(Options.ServiceDefaults with { Name = "s" }, 1 << 20, clock)
    {
        public override int Pending => 0;

        public override Task DrainAsync(CancellationToken cancellation) => Task.CompletedTask;

        public override void Accept(in IncomingRequest request)
        {
            if (Begin(request) is { } begun)
            {
                request.Answer(AttemptReply.Replied(begun.Payload));
            }
        }
    }

    private sealed class StrictLog : ILogger
    {
        private const int MaxChars = 2_000;

        public string? Fault { get; private set; }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var line = formatter(state, exception);
            if (logLevel > LogLevel.Warning || line.Length > MaxChars || line.Any(char.IsControl))
            {
                Fault ??= $"{logLevel}: {line} {exception}";
            }
        }
    }
}
