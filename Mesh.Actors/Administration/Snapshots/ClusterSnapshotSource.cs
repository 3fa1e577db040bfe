using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Threading.Channels;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>
/// Publishes snapshots of the cluster; queries all nodes once a second while there are watchers.
/// <see cref="ClusterSnapshotBuilder"/> does the building.
/// </summary>
internal sealed class ClusterSnapshotSource : IClusterSnapshotSource, IDisposable
{
    /// <summary>Interval between two rounds of queries.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>How long queries continue after the last watcher has left: people reload pages.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(10);

    // A snapshot is published when all nodes have answered, or at the latest after this time; late answers go into the next one.
    private static readonly TimeSpan AnswerWait = TimeSpan.FromMilliseconds(300);

    // Shortest time between two snapshots: five a second at most, however many events there are.
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(200);

    private const int MaxPages = 8; // consecutive answers of one node in a round

    private readonly string _self;
    private readonly INodeQueryClient _queryClient;
    private readonly NodeHistory _history;
    private readonly Func<SnapshotFacts> _facts;
    private readonly TimeProvider _clock;
    private readonly ThrottledLog _log;
    private readonly Lock _gate = new();
    private readonly ClusterSnapshotBuilder _builder = new();
    private readonly HashSet<string> _queried = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _end = new();
    private ImmutableArray<Channel<ClusterSnapshot>> _watchers = [];
    private TimeSpan _watchedAt;
    private TimeSpan? _publishedAt;
    private bool _isRunning;
    private bool _isDisposed;
    private ClusterSnapshot? _latest;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="self">This node's name.</param>
    /// <param name="queryClient">Queries the nodes.</param>
    /// <param name="history">This node's history, whose changes trigger a snapshot.</param>
    /// <param name="facts">Returns the current state of this node.</param>
    /// <param name="clock">Sets the pace.</param>
    /// <param name="log">Logs failures.</param>
    public ClusterSnapshotSource(
        string self, INodeQueryClient queryClient, NodeHistory history, Func<SnapshotFacts> facts, TimeProvider clock, ILogger log)
    {
        (_self, _queryClient, _history, _facts, _clock, _log) = (self, queryClient, history, facts, clock, new(log, clock));
        history.Changed += OnChanged;
    }

    /// <inheritdoc/>
    public ClusterSnapshot? Latest => Volatile.Read(ref _latest);

    /// <inheritdoc/>
    public async IAsyncEnumerable<ClusterSnapshot> WatchAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var own = Channel.CreateBounded<ClusterSnapshot>(
            new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true });
        Begin(own);
        try
        {
            await foreach (var snapshot in own.Reader.ReadAllAsync(cancellation).ConfigureAwait(false))
            {
                yield return snapshot;
            }
        }
        finally
        {
            End(own);
        }
    }

    public void Dispose()
    {
        _history.Changed -= OnChanged;
        lock (_gate)
        {
            _isDisposed = true;
            foreach (var watcher in _watchers)
            {
                watcher.Writer.TryComplete();
            }
        }

        _end.Cancel();
    }

    private void Begin(Channel<ClusterSnapshot> own)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                own.Writer.TryComplete();
                return;
            }

            if (_latest is { } latest)
            {
                own.Writer.TryWrite(latest);
            }

            _watchers = _watchers.Add(own);
            if (!_isRunning)
            {
                _isRunning = true;
                _ = Task.Run(RunAsync);
            }
        }
    }

    private void End(Channel<ClusterSnapshot> own)
    {
        lock (_gate)
        {
            _watchers = _watchers.Remove(own);
            _watchedAt = _clock.Monotonic();
        }
    }

    private async Task RunAsync()
    {
        while (ShouldRun())
        {
            try
            {
                await RoundAsync(_end.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                return; // this node stops
            }
            catch (Exception fault)
            {
                _log.Of("picture").PictureFailed(fault);
                await Task.Delay(Interval, _clock).ConfigureAwait(false);
            }
        }
    }

    private bool ShouldRun()
    {
        lock (_gate)
        {
            return _isRunning = !_isDisposed && (!_watchers.IsEmpty || _clock.Monotonic() - _watchedAt < Linger);
        }
    }

    /// <summary>Runs for one second: queries, a snapshot, and further snapshots when something happens.</summary>
    private async Task RoundAsync(CancellationToken cancellation)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var end = Task.Delay(Interval, _clock, over.Token);
        await Task.WhenAny(AskAllAsync(cancellation), Task.Delay(AnswerWait, _clock, over.Token)).ConfigureAwait(false);
        await WaitForIntervalAsync(cancellation).ConfigureAwait(false);
        Publish();
        while (await Task.WhenAny(end, Volatile.Read(ref _changed).Task).ConfigureAwait(false) != end)
        {
            await WaitForIntervalAsync(cancellation).ConfigureAwait(false);
            Volatile.Write(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)); // reset before reading, to miss no event
            await Task.WhenAll(QueryIdle([_self], 1, cancellation)).ConfigureAwait(false); // fetches the events that this node has just recorded
            Publish();
        }

        await over.CancelAsync().ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
    }

    private Task AskAllAsync(CancellationToken cancellation)
    {
        var nodes = _queryClient.Nodes;
        return Task.WhenAll(QueryIdle(nodes, nodes.Length, cancellation));
    }

    /// <summary>Queries the nodes that have no query in progress.</summary>
    private IEnumerable<Task> QueryIdle(ImmutableArray<string> nodes, int count, CancellationToken cancellation)
    {
        string[] free;
        lock (_gate)
        {
            free = [.. nodes.Where(_queried.Add)];
        }

        return free.Select(node => AskAsync(node, count, cancellation));
    }

    private async Task AskAsync(string node, int nodes, CancellationToken cancellation)
    {
        try
        {
            for (var page = 0; page < MaxPages && await AskOnceAsync(node, nodes, cancellation).ConfigureAwait(false); page++)
            {
                // the node has more
            }
        }
        catch (OperationCanceledException)
        {
            // this node stops
        }
        catch (Exception fault)
        {
            _log.Of(node).ChronicleNotAsked(node, fault);
        }
        finally
        {
            lock (_gate)
            {
                _queried.Remove(node);
            }
        }
    }

    private async Task<bool> AskOnceAsync(string node, int nodes, CancellationToken cancellation)
    {
        var kind = NodeQueryKinds.History;
        HistoryQuery question;
        lock (_gate)
        {
            question = _builder.CreateQuery(node, nodes, _clock.Monotonic());
        }

        var query = new NodeQuery(kind.Name, kind.Timeout, JsonSerializer.SerializeToUtf8Bytes(question, NodeQueryJson.Default.HistoryQuery));
        var answer = await _queryClient.AskAsync(node, query, cancellation).ConfigureAwait(false);
        if (answer.End == NodeQueryStatus.NoAnswer)
        {
            return false;
        }

        var reply = NodeQueryClientExtensions.Read(answer, kind).Value;
        lock (_gate)
        {
            _builder.AddAnswer(node, reply, _clock.Monotonic(), _clock.GetUtcNow());
        }

        return reply is { More: true };
    }

    private Task WaitForIntervalAsync(CancellationToken cancellation)
    {
        var early = _publishedAt + MinInterval - _clock.Monotonic();
        return early > TimeSpan.Zero ? Task.Delay(early.Value, _clock, cancellation) : Task.CompletedTask;
    }

    /// <summary>Builds a snapshot, and sends it to all watchers.</summary>
    private void Publish()
    {
        _publishedAt = _clock.Monotonic();
        var facts = _facts();
        lock (_gate)
        {
            var snapshot = _builder.Build(facts);
            Volatile.Write(ref _latest, snapshot);
            foreach (var watcher in _watchers)
            {
                watcher.Writer.TryWrite(snapshot);
            }
        }
    }

    private void OnChanged() => Volatile.Read(ref _changed).TrySetResult();
}
