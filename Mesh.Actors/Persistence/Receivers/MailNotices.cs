using System.Collections.Concurrent;
using Mesh.Capabilities;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Persistence;

/// <summary>Makes a key check its mailbox, on whichever node it is. Completes after the check, or after a timeout.</summary>
internal delegate Task CheckMailbox(DurableKey key);

/// <summary>
/// Notifies the receivers of the messages that this node has stored. Each service has its own <see cref="NoticeLane"/>, so that a flood
/// delays no other service. Thread-safe.
/// </summary>
internal sealed class MailNotices(CheckMailbox checkMailbox)
{
    /// <summary>The number of waiting notifications from which a paced workflow's backlog is logged.</summary>
    private const int LoggedBacklog = 1_000;

    private readonly ConcurrentDictionary<(string Service, bool IsPaced), NoticeLane> _lanes = new();

    /// <summary>Null if no service is paced.</summary>
    public NoticePacing? Pacing { get; init; }

    public ThrottledLog Log { get; init; } = ThrottledLog.None;

    /// <inheritdoc cref="NodeContext.Tracker"/>
    public WorkTracker? Tracker { get; init; }

    /// <summary>Returns the number of instances of a paced workflow that wait for their notification.</summary>
    public int CountWaiting(string service) => _lanes.TryGetValue((service, true), out var lane) ? lane.Waiting : 0;

    /// <summary>Notifies the receivers of one send or one commit, except the keys that the commit has already woken.</summary>
    /// <returns>A task that completes when the send has had its first turn, if a paced workflow has a backlog; otherwise null.</returns>
    public Task? Add(IReadOnlyList<OutgoingMessage> messages, IReadOnlySet<DurableKey>? wokenKeys = null)
    {
        if (messages.Count == 0)
        {
            return null;
        }

        Task? firstTurn = null;
        foreach (var group in messages.Where(message => wokenKeys?.Contains(message.To) != true).GroupBy(ChooseLane, message => message.To))
        {
            var (service, isPaced) = group.Key;
            var lane = GetLane(service, isPaced);
            var turn = lane.Add(group);
            if (isPaced)
            {
                firstTurn ??= turn;
                if (lane.Waiting >= LoggedBacklog)
                {
                    Log.Of(service).SendsQueued(service);
                }
            }
        }

        return firstTurn;
    }

    /// <inheritdoc cref="NoticeLane.TryAdd"/>
    public bool TryAdd(DurableKey key, bool isNewMessage) => GetLane(key.Service, isPaced: false).TryAdd(key, isNewMessage);

    /// <summary>Whether a message continues what a workflow has begun. Such a message never waits behind starts and signals.</summary>
    private static bool ContinuesWork(OutgoingMessage message) =>
        MessageCodec.GetMethod(message.Method) is "$grant" or "$askAgain" or "$answer" or "$watch" or "$cancel" or "$awaitEnd"
            or "$stopAwaiting";

    private (string Service, bool IsPaced) ChooseLane(OutgoingMessage message) =>
        (message.To.Service, Pacing?.FindLimit(message.To.Service) is not null && !ContinuesWork(message));

    private NoticeLane GetLane(string service, bool isPaced) => _lanes.GetOrAdd(
        (service, isPaced), static (lane, notices) => notices.CreateLane(lane.Service, lane.IsPaced), this);

    private NoticeLane CreateLane(string service, bool isPaced) =>
        new(checkMailbox, () => isPaced ? Pacing!.FindLimit(service) : null) { Tracker = Tracker };
}
