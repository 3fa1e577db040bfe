using Mesh.Administration;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit.Fixtures;

/// <summary>Finds the background work that has failed, for tests.</summary>
internal static class FailedWork
{
    /// <summary>Asks each node, because a node lists only the instances of its own workflows.</summary>
    public static async Task<IReadOnlyList<BackgroundItem>> ListAsync(IEnumerable<IServiceProvider> nodes)
    {
        var items = new List<BackgroundItem>();
        foreach (var node in nodes.Where(node => node.GetRequiredService<WorkStore>().IsOpen && node.GetRequiredService<NodeStart>().IsRunning))
        {
            var reader = node.GetRequiredService<BackgroundReader>();
            var filters =
                from name in await reader.ListNamesAsync().ConfigureAwait(false)
                where name.Kind != BackgroundSummaryKind.Limit
                from state in new[] { BackgroundState.Failed, BackgroundState.Retrying }
                select new BackgroundFilter { Name = name.Name, State = state };
            foreach (var filter in filters)
            {
                var entries = await reader
                    .ScanAsync(filter, after: null, BackgroundReader.ScanPageSize, warnings: [], CancellationToken.None)
                    .ToListAsync()
                    .ConfigureAwait(false);
                items.AddRange(entries.Select(entry => entry.Item).OfType<BackgroundItem>());
            }
        }

        return [.. items.DistinctBy(item => (item.Service, item.Id))];
    }
}
