using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Membership;

/// <summary>What a node in replica mode knows from the node table. Any thread may read it; one thread at a time updates it.</summary>
/// <param name="clock">The clock of the component that reads the table.</param>
/// <param name="safeguards">Only tests switch safeguards off.</param>
internal sealed class NodeDirectory(TimeProvider clock, Safeguards safeguards)
{
    /// <summary>The table is read every second. After this time, a listing no longer shows which nodes are running.</summary>
    public static readonly TimeSpan MaxListingAge = TimeSpan.FromSeconds(3);

    private readonly TaskCompletionSource _listed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Snapshot? _snapshot;
    private volatile string? _error;

    /// <summary>The latest listing; null if the table has not been read recently.</summary>
    public NodeListing? Current => _snapshot is { } snapshot && clock.Monotonic() - snapshot.ListedAt <= MaxListingAge ? snapshot.Listing : null;

    /// <summary>The latest listing, however old it is; null before the first.</summary>
    public NodeListing? Latest => _snapshot?.Listing;

    /// <summary>The latest listing if it is settled; otherwise null.</summary>
    public NodeListing? Settled => Current is { IsSettled: true } listing ? listing : null;

    /// <summary>Completes when the table has been read for the first time.</summary>
    public Task FirstListing => _listed.Task;

    /// <summary>Why the last attempt to use the table failed; null if it succeeded.</summary>
    public string? Error => _error;

    /// <summary>Returns whether the certificate with this hash is that of a replica with a row, or of a member.</summary>
    public bool TrustsCertificate(string hash) =>
        !safeguards.IsOn(Safeguard.TrustOnlyListedNodes) || _snapshot?.Hashes.Contains(hash) == true;

    /// <summary>Returns whether a control plane address is that of a replica with a row, or of a member.</summary>
    public bool TrustsAddress(HostPort address) =>
        !safeguards.IsOn(Safeguard.TrustOnlyListedNodes) || _snapshot?.Addresses.Contains(address.ToString()) == true;

    /// <summary>Replaces the listing.</summary>
    /// <param name="listing">The listing.</param>
    /// <param name="listedAt">When the query was sent, as monotonic time.</param>
    /// <param name="view">The members stay trusted when their rows are lost, for example in a failover of the database.</param>
    public void Update(NodeListing listing, TimeSpan listedAt, MeshView view)
    {
        var members = view.Members.Select(member => member.Identity.ToString()).ToHashSet();
        var formerlyListed = _snapshot?.Trusted.Where(row => members.Contains(row.Id)) ?? [];
        _snapshot = new(listing, listedAt, [.. listing.Rows.Where(row => row.IsReplica).UnionBy(formerlyListed, row => row.Id)]);
        _error = null;
        _listed.TrySetResult();
    }

    /// <summary>Records that the table could not be used. The trusted nodes stay the same.</summary>
    public void OnFailed(string error) => _error = error;

    private sealed record Snapshot(NodeListing Listing, TimeSpan ListedAt, NodeRow[] Trusted)
    {
        public HashSet<string> Hashes { get; } = [.. Trusted.Select(row => row.CertificateHash!)];

        public HashSet<string> Addresses { get; } = Trusted.Select(row => row.Address).ToHashSet(StringComparer.OrdinalIgnoreCase);
    }
}
