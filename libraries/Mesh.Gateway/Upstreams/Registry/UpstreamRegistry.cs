using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Configuration;

namespace Mesh.Upstreams;

/// <summary>
/// This node's access to the upstreams: their definitions, the routes to them, and changes to them. Thread-safe.
/// </summary>
internal sealed class UpstreamRegistry(UpstreamDeclaration declared)
{
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(5);

    private UpstreamView _view = UpstreamView.Empty;
    private UpstreamTable _table = UpstreamTable.Empty;
    private ImmutableArray<GatewayEntry> _gateways = [];
    private UpstreamDeclaration _declared = declared;
    private GatewayEntry? _ownGateway;
    private volatile IActorRef _actor = ActorRefs.Nobody;
    private volatile bool _isRead;

    /// <summary>Records how long each request took; null when nothing collects it.</summary>
    public Histogram<double>? Durations { get; set; }

    /// <summary>All upstreams as this node currently knows them.</summary>
    public UpstreamView View
    {
        get => Volatile.Read(ref _view);
        set => Volatile.Write(ref _view, value);
    }

    /// <summary>The table that requests are routed by.</summary>
    public UpstreamTable Table
    {
        get => Volatile.Read(ref _table);
        set => Volatile.Write(ref _table, value);
    }

    /// <summary>
    /// Whether this node has loaded what it declares and what the other nodes knew when it joined. Also true while no actor
    /// keeps the registry.
    /// </summary>
    public bool IsLoaded
    {
        get => _isRead || _actor.IsNobody();
        set => _isRead = value;
    }

    /// <summary>Where the gateways of all nodes listen.</summary>
    public IEnumerable<GatewayEntry> Gateways
    {
        get => _gateways;
        set => ImmutableInterlocked.InterlockedExchange(ref _gateways, [.. value]);
    }

    /// <summary>Makes validated changes: all of them, or none if one does not fit. Completes once this node routes by them.</summary>
    /// <param name="changes">The changes.</param>
    /// <param name="isHeartbeat">Whether they change no route, so that there is nothing to wait for.</param>
    public async Task<ChangeResult> ChangeAsync(ImmutableArray<UpstreamChange> changes, bool isHeartbeat = false)
    {
        try
        {
            return await _actor.Ask<ChangeResult>(new UpstreamsActor.Change(changes, isHeartbeat), ChangeTimeout).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return ChangeResult.Local;
        }
    }

    /// <summary>The upstreams that this node's configuration declares.</summary>
    public UpstreamDeclaration Declared => Volatile.Read(ref _declared);

    /// <summary>Replaces what this node's configuration declares.</summary>
    /// <param name="sections">The declared upstreams.</param>
    /// <param name="settings">The whole configuration, which supplies everything that an upstream leaves out.</param>
    public void Declare(ImmutableArray<UpstreamSection> sections, Config settings)
    {
        Volatile.Write(ref _declared, new UpstreamDeclaration(sections, settings));
        _actor.Tell(UpstreamsActor.DeclareAll.Instance);
    }

    /// <summary>Where this node's gateway listens; null when it has none.</summary>
    public GatewayEntry? OwnGateway
    {
        get => Volatile.Read(ref _ownGateway);
        set
        {
            Volatile.Write(ref _ownGateway, value);
            _actor.Tell(UpstreamsActor.DeclareAll.Instance);
        }
    }

    /// <summary>Called when the actor starts and when it restarts; the actor then reads what is declared.</summary>
    internal void Attach(IActorRef actor) => _actor = actor;
}

/// <summary>The upstreams that a node's configuration declares.</summary>
/// <param name="Sections">The declared upstreams.</param>
/// <param name="Settings">The whole configuration, which supplies everything that an upstream leaves out.</param>
internal sealed record UpstreamDeclaration(ImmutableArray<UpstreamSection> Sections, Config Settings)
{
    public static UpstreamDeclaration None { get; } = new([], Config.Empty);
}
