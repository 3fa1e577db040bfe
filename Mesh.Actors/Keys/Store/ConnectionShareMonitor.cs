using Mesh.Membership;
using Mesh.Storage;
using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Counts the nodes that divide the server's connections, and reports a server that is too small. Not thread-safe.</summary>
internal sealed class ConnectionShareMonitor(IConnectionLimit limit, ILogger log)
{
    private int _runningRows;
    private bool _hasWarned;

    /// <summary>Counts the rows of running nodes. Joining nodes and nodes of other clusters hold connections, but are no members.</summary>
    public void OnListed(IReadOnlyList<NodeRow> rows) => _runningRows = rows.Count(row => row.Age < NodeListing.RecentFor);

    /// <summary>Updates the share. The members count too, because all rows look old after an outage of the database.</summary>
    public async Task UpdateAsync(MeshView view)
    {
        var members = view.Members.Count(member => member.Store is not null || member.Node == view.Self?.Node);
        await limit.UpdateAsync(Math.Max(members, _runningRows)).ConfigureAwait(false);
        if (limit.Share is not { Fits: false } share)
        {
            _hasWarned = false;
        }
        else if (!_hasWarned)
        {
            _hasWarned = true;
            log.TooFewConnections(share.Nodes, share.Nodes * ConnectionShare.Min, share.ServerConnections);
        }
    }
}
