using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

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

    private readonly ConcurrentDictionary<Lane, NoticeLane> _lanes = new();

    private enum Audience
    {
        Key,
        Workers,
        Admitter,
    }

    /// <summary>Null if no service is paced.</summary>
    public NoticePacing? Pacing { get; init; }

    /// <summary>Announces a job to the workers; null to notify its key.</summary>
    public CheckMailbox? NotifyWorkers { get; init; }

    /// <summary>Has the new rows of a key admitted; null to notify the key.</summary>
    public CheckMailbox? Admit { get; init; }

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Called with the service of each delayed message or job.</summary>
    public Action<string>? OnScheduled { get; init; }

    public ThrottledLog Log { get; init; } = ThrottledLog.None;

    /// <inheritdoc cref="NodeContext.Tracker"/>
    public WorkTracker? Tracker { get; init; }

    /// <summary>Returns the number of instances of a paced workflow that wait for their notification.</summary>
    public int CountWaiting(string service) => _lanes.TryGetValue(new(service, IsPaced: true), out var lane) ? lane.Waiting : 0;

    /// <summary>Returns whether a message must wait for its turn among those to a paced workflow.</summary>
    public bool IsPaced(OutgoingMessage message) => ChooseLane(message).IsPaced;

    /// <summary>Notifies the receivers of one send or one commit, except the keys that the commit has already woken.</summary>
    /// <returns>A task that completes when the send has had its first turn, if a paced workflow has a backlog; otherwise null.</returns>
    public Task? Add(IReadOnlyList<OutgoingMessage> messages, IReadOnlySet<DurableKey>? wokenKeys = null)
    {
        if (messages.Count == 0)
        {
            return null;
        }

        foreach (var scheduled in messages.Where(static message => message.Due is not null))
        {
            OnScheduled?.Invoke(scheduled.To.Service);
        }

        Task? firstTurn = null;
        var ready = messages.Where(message => message switch
        {
            { NeedsAdmission: true } => true,
            { Due: { } due } => due <= Clock.GetUtcNow(),
            _ => message.Kind == WorkKind.Job || wokenKeys?.Contains(message.To) != true,
        });
        foreach (var group in ready.GroupBy(ChooseLane, message => message.To))
        {
            var (service, isPaced, _) = group.Key;
            var lane = GetLane(group.Key);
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
    public bool TryAdd(DurableKey key, bool isNewMessage) => GetLane(new(key.Service, IsPaced: false)).TryAdd(key, isNewMessage);

    /// <summary>Has the new rows of a key admitted soon, because the attempt that they may have waited for has ended.</summary>
    public void RequestAdmission(DurableKey key) => GetLane(new(key.Service, IsPaced: false, Audience.Admitter)).TryAdd(key, isNewMessage: true);

    /// <summary>Whether a message continues what a workflow has begun. Such a message never waits behind starts and signals.</summary>
    private static bool ContinuesWork(OutgoingMessage message) =>
        message.Method is "$grant" or "$askAgain" or "$answer" or "$watch" or "$cancel" or "$awaitEnd"
            or "$stopAwaiting" or "$withdraw";

    private Lane ChooseLane(OutgoingMessage message) => message switch
    {
        { NeedsAdmission: true } => new(message.To.Service, IsPaced: false, Audience.Admitter),
        _ when Pacing?.FindLimit(message.To.Service) is not null && !ContinuesWork(message) => new(message.To.Service, IsPaced: true),
        _ => new(message.To.Service, IsPaced: false, message.Kind == WorkKind.Job ? Audience.Workers : Audience.Key),
    };

    private NoticeLane GetLane(Lane lane) => _lanes.GetOrAdd(lane, static (lane, notices) => notices.CreateLane(lane), this);

    private NoticeLane CreateLane(Lane lane)
    {
        var notify = lane.Audience switch { Audience.Workers => NotifyWorkers, Audience.Admitter => Admit, _ => null };
        return new(notify ?? checkMailbox, () => lane.IsPaced ? Pacing!.FindLimit(lane.Service) : null) { Tracker = Tracker };
    }

    private readonly record struct Lane(string Service, bool IsPaced, Audience Audience = Audience.Key);
}
