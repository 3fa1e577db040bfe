using Akka.Actor;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Hosting;

/// <summary>Ends the routes of a node that has left the rings: stops their senders, and stores the remaining messages as durable messages.</summary>
internal sealed class RouteShutdown(MessageRouteSet routes, SenderStore store, MeshRuntime runtime, ActorSystem system)
{
    private const int MaxBytesPerCommit = 4 * 1024 * 1024;

    /// <summary>The inbox must recognize only the store's own retries of a commit.</summary>
    private static readonly TimeSpan InboxRetention = TimeSpan.FromHours(1);

    private static readonly RequestResult NotStored = new()
    {
        Outcome = Outcome.Unreachable,
        Reason = Reason.Draining,
        Detail = "this node has stopped, and could neither run nor store the message.",
    };

    private static readonly RequestResult InDoubt = NotStored with
    {
        Outcome = Outcome.Unknown,
        Detail = "this node has stopped before it could confirm that the message has run or is stored.",
    };

    private static readonly RequestResult Stored = InDoubt with
    {
        Detail = "this node has stopped, and has stored the message. The message will run, but has no reply. Do not send it again.",
    };

    private TimeSpan TimeLimit => runtime.Options.Drain.Timeout;

    public async Task RunAsync()
    {
        if (!routes.All.Any())
        {
            return;
        }

        var clock = runtime.Node.Clock;
        using var timeout = new CancellationTokenSource(TimeLimit, clock);
        await StopApplicationActorsAsync().WaitAsync(TimeLimit / 5, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await runtime.OrderedCalls.FlushAsync().WaitAsync(DrainPlan.FlushTimeout, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(routes.All.Select(route => route.PauseAsync(TimeLimit / 3))).ConfigureAwait(false);

        runtime.Lifecycle.HasLostMessages = true; // in case the phase ends first
        var lost = await Task.WhenAll(routes.All.Select(route => StoreRestAsync(route, timeout.Token))).ConfigureAwait(false);
        runtime.Lifecycle.HasLostMessages = lost.Sum() > 0;
    }

    /// <summary>Akka.NET would stop these actors last, when a route can neither send nor store the messages of their <c>PostStop</c>.</summary>
    /// <remarks>No later phase would do: the node is then out of its cluster, and a service without a store could not get those messages.</remarks>
    private async Task StopApplicationActorsAsync()
    {
        var actors = ((ActorRefWithCell)((ExtendedActorSystem)system).Guardian).Children
            .Where(actor => actor.Path.Name is not ("mesh" or "ddataReplicator"))
            .ToList();
        var stopped = Task.WhenAll(actors.Select(actor => actor.WatchAsync()));
        actors.ForEach(system.Stop);
        await stopped.ConfigureAwait(false);
    }

    /// <summary>Returns the number of messages that may be lost.</summary>
    private async Task<int> StoreRestAsync(MessageRoute route, CancellationToken cancellationToken)
    {
        var (rest, lost) = route.Close(NotStored, () => ReportLateMessage(route));
        var (chunk, messages) = (new List<RoutedCall>(), new List<OutgoingMessage>());
        var (next, stored, startedAt) = (0, 0, runtime.Node.Clock.GetTimestamp());
        var chunkResult = NotStored;
        var cause = "A call had not ended, or a route's delegate had more to do than one call.";
        try
        {
            while (next < rest.Count)
            {
                cancellationToken.ThrowIfCancellationRequested();
                for (var bytes = 0; next < rest.Count && bytes < MaxBytesPerCommit && chunk.Count < RequestMessages.MaxMessages; next++)
                {
                    var call = rest[next];
                    if (!await call.HoldAsync(cancellationToken).ConfigureAwait(false))
                    {
                        continue;
                    }

                    var message = ToMessage(route, call);
                    var isWhole = call.Mesh!.IsOneCall && (message is not null || call.Mesh.Held.Result.Options.IsReadOnly);
                    lost += isWhole ? 0 : 1;
                    if (message is null)
                    {
                        call.Reject(NotStored);
                        continue;
                    }

                    chunk.Add(call);
                    messages.Add(message);
                    bytes += message.Body.Length;
                }

                if (messages.Count > 0)
                {
                    var open = await OpenStoreAsync(route, cancellationToken).ConfigureAwait(false);
                    chunkResult = InDoubt;
                    await CommitAsync(open, messages, cancellationToken).ConfigureAwait(false);
                }

                chunk.ForEach(call => route.Reply(call.Letter, new Status.Failure(MeshException.Of(route.Service, Stored))));
                stored += chunk.Count;
                (chunk, messages, chunkResult) = ([], [], NotStored);
            }
        }
        catch (Exception exception) // no later message is stored, because it would take effect although an earlier message has not
        {
            cause = exception is OperationCanceledException ? "The time was up. Raise mesh.drain.timeout." : exception.Message;
            lost += chunk.Count + rest.Count - next;
        }

        if (stored > 0)
        {
            runtime.Node.Log.RoutedMessagesStored(stored, route.Service, runtime.Node.Clock.GetElapsedTime(startedAt).TotalSeconds);
        }

        if (lost > 0)
        {
            runtime.Node.Log.RoutedMessagesLost(lost, route.Service, cause);
        }

        chunk.ForEach(call => call.Reject(chunkResult));
        rest[next..].ForEach(call => call.Reject(NotStored));
        return lost;
    }

    private void ReportLateMessage(MessageRoute route)
    {
        runtime.Lifecycle.HasDroppedLateMessages = true;
        runtime.Node.ThrottledLog.Of(route.Service).RoutedMessagesLost(
            1, route.Service, "The message came after the route had closed. Register the hosted service that sends it after AddMesh.");
    }

    private ValueTask<StateStore> OpenStoreAsync(MessageRoute route, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (route.Sender.LastOffered is { KeepsState: true, IsDurable: false })
        {
            throw new InvalidOperationException("The service keeps its state in memory, so it cannot receive durable messages.");
        }

        _ = store.Provider; // names the remedy if the node has no store
        store.CheckReceiver(route.Service);
        return store.GetAsync(cancellationToken);
    }

    /// <summary>Returns null for a call that cannot be a message. The node that delivers the message runs its send filters and authorization.</summary>
    private static OutgoingMessage? ToMessage(MessageRoute route, RoutedCall call)
    {
        var (to, options) = (new DurableKey(route.Service, call.Key), call.Mesh!.Held.Result.Options);
        return options.IsReadOnly || to.Validate() is not null || call.Mesh.ReadHeldCall() is not var (method, arguments)
            ? null
            : new StoredCall(method, arguments) { Context = options.Context, Checks = PassedChecks.None, IsRouted = true }.ToMessage(to);
    }

    /// <summary>The limit of a mailbox does not apply, because the messages are already accepted. The nodes' sweep finds them.</summary>
    private static async Task CommitAsync(StateStore open, List<OutgoingMessage> messages, CancellationToken cancellationToken)
    {
        if (await open.SendAsync([new(Guid.NewGuid(), InboxRetention, messages)], cancellationToken).ConfigureAwait(false)
            is { Outcome: not CommitOutcome.Committed } failure)
        {
            throw new InvalidOperationException($"The store has not confirmed them within mesh.drain.timeout: {failure.Detail}.");
        }
    }
}
