namespace Mesh.Keys;

/// <summary>
/// The conditions under which a key was checked against the store. The result stays valid while all numbers are unchanged.
/// </summary>
/// <param name="LostConnections">How many connections to the store had been lost: the database may be a replica that lags behind.</param>
/// <param name="Epoch">See <see cref="Services.ServedKey.Epoch"/>.</param>
internal readonly record struct StoreCheck(long LostConnections, long? Epoch)
{
    /// <summary>See <see cref="SharingStatus.Generation"/>.</summary>
    public long SharingGeneration { get; init; }

    /// <summary>Whether the result of the check is still valid under the current conditions.</summary>
    public bool HoldsAt(in StoreCheck now) => Epoch is not null && this == now;
}
