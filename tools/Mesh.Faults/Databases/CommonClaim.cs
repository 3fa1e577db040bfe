using System.Collections.Concurrent;
using Mesh.Storage;

namespace Mesh.Faults.Databases;

/// <summary>Replaces the claims of one node with the claim that all nodes write, so that no node excludes another. Thread-safe.</summary>
/// <remarks>
/// Every claim that is read from the database must be restored. Otherwise the node concludes that it has lost the key, and never answers.
/// </remarks>
/// <param name="isUsed">Whether claims are replaced. Otherwise each method returns its argument.</param>
internal sealed class CommonClaim(bool isUsed)
{
    public const long Value = 1;

    /// <summary>The claims that this node believes it has written.</summary>
    private readonly ConcurrentDictionary<DurableKey, long> _ownClaims = new();

    public KeyClaim Replace(KeyClaim claim)
    {
        if (!isUsed)
        {
            return claim;
        }

        _ownClaims[claim.Key] = claim.Claim;
        return claim with { Claim = Value };
    }

    public KeyVersion Replace(KeyVersion version) => isUsed ? version with { Claim = Value } : version;

    public StoredRow? Restore(DurableKey key, StoredRow? row) =>
        row is not null && _ownClaims.TryGetValue(key, out var claim) ? row with { Claim = claim } : row;

    public RowVersion Restore(DurableKey key, RowVersion row) =>
        row != default && _ownClaims.TryGetValue(key, out var claim) ? row with { Claim = claim } : row;
}
