using System.Collections.Concurrent;
using System.Globalization;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Reads the dashboards of nodes four times a second, and keeps their headlines.</summary>
internal sealed class DashboardWatch : IAsyncDisposable
{
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentQueue<(string Node, long At, string Headline)> _seen = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _watching;

    internal DashboardWatch(IEnumerable<FaultyNode> nodes) => _watching = Task.WhenAll(nodes.Select(KeepWatchingAsync));

    /// <summary>
    /// How long after a moment the page of each of these nodes had named another as the faulty one; null if one never did.
    /// </summary>
    internal TimeSpan? TimeUntilBlamed(FaultyNode faulty, long since, params IEnumerable<FaultyNode> pages)
    {
        var moments = pages
            .Select(page => _seen
                .Where(seen => seen.Node == page.Name && seen.At >= since && IsAbout(seen.Headline, faulty))
                .Select(seen => (long?)seen.At)
                .FirstOrDefault())
            .ToArray();
        return moments.Any(moment => moment is null) ? null : Monotonic.Duration(moments.Max()!.Value - since);
    }

    /// <summary>Whether the page of one of these nodes named one of them, and only it, as the faulty one.</summary>
    internal bool IsBlamed(long since, params IReadOnlyCollection<FaultyNode> nodes) =>
        _seen.Any(seen => seen.At >= since && nodes.Any(node => node.Name == seen.Node) && nodes.Any(node => IsAbout(seen.Headline, node)));

    /// <summary>The headline of a node's page at a moment, and later ones with their offset in seconds.</summary>
    internal string HeadlinesSince(FaultyNode page, long since)
    {
        var ofPage = _seen.Where(seen => seen.Node == page.Name).ToArray();
        var first = ofPage.LastOrDefault(seen => seen.At < since).Headline ?? "nothing";
        return string.Join(' ', ofPage
            .Where(seen => seen.At >= since)
            .Select(seen => string.Create(
                CultureInfo.InvariantCulture, $"+{Monotonic.Duration(seen.At - since).TotalSeconds:0.0} s: {seen.Headline}"))
            .Prepend(first));
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
        _stopping.Dispose();
    }

    private static bool IsAbout(string headline, FaultyNode node) =>
        headline.StartsWith($"{node.Name} is ", StringComparison.Ordinal)
        || headline.StartsWith($"This node ({node.Name}) ", StringComparison.Ordinal);

    private async Task KeepWatchingAsync(FaultyNode node)
    {
        using var timer = new PeriodicTimer(Between);
        var last = "";
        try
        {
            while (await timer.WaitForNextTickAsync(_stopping.Token).ConfigureAwait(false))
            {
                if (await node.HeadlineAsync().ConfigureAwait(false) is { } headline && headline != last)
                {
                    last = headline;
                    _seen.Enqueue((node.Name, Monotonic.Now, headline));
                }
            }
        }
        catch (OperationCanceledException)
        {
            // the scenario is over
        }
    }
}
