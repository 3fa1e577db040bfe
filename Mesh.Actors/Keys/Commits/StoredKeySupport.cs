using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>The components of a node that <see cref="StoredKey{T}"/> uses. The key keeps this object private.</summary>
/// <remarks>A node can have millions of active keys, so each key holds one reference instead of one for each component.</remarks>
internal sealed class StoredKeySupport(
    NodeContext node,
    KeySettings settings,
    StoreConnection connection,
    StoreHealth health,
    IStateAuthority authority,
    KeyRowParser parser,
    StateWarnings warnings)
{
    public TimeProvider Clock { get; } = node.RequestClock;

    public Safeguards Safeguards { get; } = node.Safeguards;

    public KeySettings Settings => settings;

    public StoreConnection Connection => connection;

    public StoreHealth Health => health;

    public IStateAuthority Authority => authority;

    public KeyRowParser Parser => parser;

    public StateWarnings Warnings => warnings;

    public UnclaimedReads UnclaimedReads { get; } = new();
}
