namespace Mesh.FailureDetection;

/// <summary>Decides whether a suspect peer is absent, so that another node may serve its stored keys. Pure.</summary>
/// <param name="SilentFor">The time since the peer last sent anything.</param>
/// <param name="ReadLease">The peer's read lease; null if its release does not allow a stand-in.</param>
internal readonly record struct AbsenceFacts(TimeSpan SilentFor, TimeSpan? ReadLease)
{
    /// <summary>How long the first connection to a replica may take.</summary>
    public static readonly TimeSpan FirstConnectionTime = TimeSpan.FromSeconds(5);

    /// <summary>Whether the cluster runs in replica mode. With seeds, an owner answers from memory until its read lease ends.</summary>
    public bool IsReplica { get; init; }

    /// <summary>Whether the peer's port has refused a connection, and the peer has sent nothing since.</summary>
    public bool HasRefused { get; init; }

    /// <summary>Whether a connection is open in either direction. A refusal then comes from a firewall, and not from a dead process.</summary>
    public bool HasConnection { get; init; }

    /// <summary>Whether the peer drains or leaves. It can then close its port while it still finishes work.</summary>
    public bool IsStopping { get; init; }

    /// <summary>Whether the link has had no connection yet, and the cluster can reach the peer. A TLS handshake costs far more than a ping.</summary>
    public bool IsConnecting { get; init; }

    public bool IsAbsent => IsSilentTooLong || (IsReplica && HasRefused && !HasConnection && !IsStopping);

    private bool IsSilentTooLong => SilentFor >= ReadLease && (!IsReplica || !IsConnecting || HasRefused || SilentFor >= FirstConnectionTime);
}
