using System.Collections.Immutable;

namespace Mesh.Administration;

/// <summary>Result of comparing the nodes' routing of one service.</summary>
/// <param name="Service">The service's name.</param>
/// <param name="Alike">Size of the largest group of nodes that route alike.</param>
/// <param name="Odd">The nodes outside that group, sorted by name.</param>
/// <param name="Silent">The nodes that did not answer, each with the reason.</param>
/// <param name="Example">A key on which they differ; null when all that answered route alike.</param>
internal sealed record Verification(
    string Service, int Alike, ImmutableArray<string> Odd, ImmutableArray<(string Node, string Fault)> Silent, DisputedKey? Example);

/// <summary>A key that nodes route to different owners.</summary>
/// <param name="Key">The key.</param>
/// <param name="Owners">Each node with the key's owner on its ring; null where the node knows of no
/// member offering the service.</param>
internal sealed record DisputedKey(string Key, ImmutableArray<(string Node, string? Owner)> Owners);

/// <summary>
/// Compares which owners the nodes assign to the same keys. Where they differ, it narrows the keys down to a single one.
/// </summary>
internal sealed class Verifier(INodeQueryClient queryClient, ImmutableArray<string> nodes, long seed)
{
    public async Task<Verification> VerifyAsync(string service, int keys, CancellationToken cancellation)
    {
        var (from, count) = (0, keys);
        var answers = await AskAsync(service, from, count, cancellation).ConfigureAwait(false);
        var groups = answers
            .Where(one => one.Value is not null)
            .GroupBy(one => string.Join(' ', one.Value!.Blocks), one => one.Node)
            .OrderByDescending(group => group.Count())
            .ThenBy(group => group.First(), StringComparer.Ordinal)
            .ToArray();
        var disputed = answers;
        while (groups.Length > 1 && count > 1 && FirstDifference(disputed) is { } block)
        {
            var size = OwnerDigests.BlockSizeOf(count);
            (from, count) = (from + (block * size), Math.Min(size, count - (block * size)));
            disputed = await AskAsync(service, from, count, cancellation).ConfigureAwait(false);
        }

        return new(
            service,
            groups.Length == 0 ? 0 : groups[0].Count(),
            [.. groups.Skip(1).SelectMany(group => group).Order(StringComparer.Ordinal)],
            [.. answers.Where(one => one.Value is null).Select(one => (one.Node, one.Fault!))],
            groups.Length > 1 && FirstDifference(disputed) is not null ? ExampleOf(from, disputed) : null);
    }

    private async Task<NodeAnswer<OwnersAnswer>[]> AskAsync(string service, int from, int count, CancellationToken cancellation) =>
        await Task.WhenAll(nodes.Select(node => queryClient.AskAsync(
            node, NodeQueryKinds.Owners, new OwnersQuery(service, seed, from, count), cancellation))).ConfigureAwait(false);

    private DisputedKey ExampleOf(int number, NodeAnswer<OwnersAnswer>[] answers) => new(
        OwnerDigests.KeyOf(seed, number),
        [.. answers.Where(one => one.Value is not null).Select(one => (one.Node, one.Value!.FirstOwner))]);

    /// <summary>The first block that differs; null when there is none any more, because rings change meanwhile.</summary>
    private static int? FirstDifference(NodeAnswer<OwnersAnswer>[] answers)
    {
        ImmutableArray<ulong>[] all = [.. answers.Where(one => one.Value is not null).Select(one => one.Value!.Blocks)];
        for (var block = 0; block < all.Select(blocks => blocks.Length).DefaultIfEmpty(0).Max(); block++)
        {
            if (all.Select(blocks => block < blocks.Length ? blocks[block] : (ulong?)null).Distinct().Count() > 1)
            {
                return block;
            }
        }

        return null;
    }
}
