using Mesh.Keys;
using Mesh.Routing;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Hosting;

/// <summary>Holds back each key of a starting route until the messages that <see cref="RouteShutdown"/> has stored for it have run or are parked.</summary>
/// <param name="queues">The queues of the route's service.</param>
/// <param name="connection">The node's store.</param>
/// <param name="notices">Wakes the held keys that have new messages, so that they do not wait for the sweep.</param>
/// <param name="start">Opens after the store, when the node has joined its cluster.</param>
/// <param name="node">The node's log.</param>
internal sealed class RouteStartup(KeyQueues queues, StoreConnection connection, MailNotices notices, StartGate start, NodeContext node)
{
    private const int MaxWakesPerCheck = 100;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(10);

    /// <summary>Call it before the route gets its first message.</summary>
    public void Begin()
    {
        if (connection.Provider is not null)
        {
            queues.Hold(keys: null);
            _ = RunAsync();
        }
    }

    private async Task RunAsync()
    {
        await start.Opened.ConfigureAwait(false);
        var clock = TimeProvider.System; // a test cluster runs the stored messages without moving its clocks
        var startedAt = clock.GetTimestamp();
        HashSet<string>? held = null;
        while (start.ExitDescription is null)
        {
            var advice = "If this persists, look for retrying or paused messages with \"pbm background status\".";
            try
            {
                var found = await FindKeysAsync().ConfigureAwait(false);
                held = [.. held is null ? found : found.Where(held.Contains)]; // a later stop of another node holds no further key
                queues.Hold(held);
            }
            catch (Exception exception) // the store is unreachable, or the node is closing it
            {
                advice = $"The search for those messages has failed, and is retried: {exception.Message}";
            }

            if (held is { Count: 0 })
            {
                return;
            }

            var (waiting, elapsed) = (queues.ListHeldKeys(MaxWakesPerCheck), clock.GetElapsedTime(startedAt));
            if (held is not null)
            {
                waiting.ForEach(key => notices.TryAdd(new DurableKey(queues.Service, key), isNewMessage: false));
            }

            if (waiting.Count > 0 && elapsed >= WarnAfter)
            {
                node.ThrottledLog.Of(queues.Service).RouteWaitsForStoredMessages(queues.Service, waiting[0], advice);
            }

            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(elapsed.Ticks / 20, MinPause.Ticks, MaxPause.Ticks)), clock).ConfigureAwait(false);
        }
    }

    private async Task<IReadOnlyList<string>> FindKeysAsync() => connection.IsOpen && connection.Store.Work is { } tables
        ? await tables.FindRoutedKeysAsync(queues.Service).ConfigureAwait(false)
        : [];
}
