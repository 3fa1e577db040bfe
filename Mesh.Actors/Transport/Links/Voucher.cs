using Mesh.Membership;

namespace Mesh.Transport;

/// <summary>
/// Decides whether the sender of requests is a voter that can confirm this node's read lease on its own: together with this node, it is a
/// majority. Not thread-safe.
/// </summary>
internal sealed class Voucher(Lease lease)
{
    private SeriesOfVoter? _series; // the sender's grants to this node, as it last announced them
    private long _list;
    private int? _grantsVersion; // the lease's version for which _counts was computed
    private bool _counts;

    /// <summary>Whether the sender's confirmation is enough, as long as the grant series that it announced is current.</summary>
    public bool Counts
    {
        get
        {
            var version = lease.GrantsVersion;
            if (version != _grantsVersion)
            {
                _counts = _series is not null && lease.IsMajorityWith(_series, _list);
                _grantsVersion = version;
            }

            return _counts;
        }
    }

    /// <summary>Called when the sender has announced its grants to this node.</summary>
    /// <param name="series">The series that they belong to; null for none.</param>
    /// <param name="list">The number of the sender's list of voters.</param>
    public void Learn(SeriesOfVoter? series, long list)
    {
        if (series != _series || list != _list)
        {
            (_series, _list, _grantsVersion) = (series, list, null);
        }
    }
}
