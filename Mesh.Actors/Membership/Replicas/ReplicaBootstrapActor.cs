using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>Connects a <see cref="ReplicaBootstrap"/> to Akka. <c>/user/mesh/formation</c> of a node in replica mode.</summary>
internal sealed class ReplicaBootstrapActor : ReceiveActor, IWithTimers, IClusterControl
{
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly CoordinatedShutdown _shutdown = CoordinatedShutdown.Get(Context.System);
    private readonly Action<int, string> _leave;
    private readonly Type _ownDowningProvider;

    /// <param name="createBootstrap">Creates the bootstrap, given this actor as its control.</param>
    /// <param name="leave">See <see cref="IClusterControl.Leave"/>.</param>
    /// <param name="ownDowningProvider">Mesh's downing provider, which an application can replace.</param>
    public ReplicaBootstrapActor(Func<IClusterControl, ReplicaBootstrap> createBootstrap, Action<int, string> leave, Type ownDowningProvider)
    {
        (_leave, _ownDowningProvider) = (leave, ownDowningProvider);
        var bootstrap = createBootstrap(this);
        bootstrap.WaitForFirstListingAsync().PipeTo(Self, success: () => Tick.Instance);
        Receive<Tick>(_ => bootstrap.Tick());
        Receive<BootstrapMessage>(message => bootstrap.Receive(Voters.AddressOf(Sender.Path.Address), message));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    bool IClusterControl.IsLeaving => _shutdown.ShutdownReason is not null;

    TimeSpan? IClusterControl.StableAfter => _cluster.Settings.DowningProviderType == _ownDowningProvider
        ? _cluster.System.Settings.Config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after")
        : null;

    bool IClusterControl.HasSeenGossip(MeshMember member) => _cluster.State.SeenBy.Contains(member.Address);

    void IClusterControl.Send(HostPort node, BootstrapMessage message) =>
        Context.ActorSelection($"{ControlPlaneAddress.Of(_cluster.System.Name, node, tls: true)}/user/mesh/{BootstrapActor.Name}").Tell(message);

    void IClusterControl.Join(HostPort member) => _cluster.Join(Address.Parse(ControlPlaneAddress.Of(_cluster.System.Name, member, tls: true)));

    void IClusterControl.Down(Address member) => _cluster.Down(member);

    void IClusterControl.Leave(int exitCode, string why) => _leave(exitCode, why);

    protected override void PreStart() => Timers.StartPeriodicTimer("tick", Tick.Instance, TimeSpan.Zero, ReplicaBootstrap.TickInterval);

    private sealed class Tick : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Tick Instance { get; } = new();
    }
}
