using System.Text.Json;
using Mesh.Contracts;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>A <see cref="KeyState"/> that takes the messages and events of calls that have succeeded.</summary>
internal interface IKeyOutbox
{
    OutboxSettings Settings { get; }

    /// <summary>The key's recorded subscriptions.</summary>
    KeySubscriptions Subscriptions { get; set; }

    /// <summary>Whether the running method handles a message whose sender expects no answer.</summary>
    bool IsRunningOneWayMessage => false;

    /// <summary>The stored message that the running method handles; null for a call or a reminder.</summary>
    MessageName? RunningMessage => null;

    /// <summary>Whether that message was sent with a delay. Its number then shows when it became due, and not when it was sent.</summary>
    bool IsRunningDelayedMessage => false;

    /// <summary>Null unless the running method handles a message whose sender awaits an answer.</summary>
    DeferredAnswer? RunningAnswer => null;

    /// <summary>On a topic key, the checks that the running event has passed; null unless the event comes from outside a key.</summary>
    PassedChecks? RunningChecks => null;

    /// <summary>On a topic key, when the running message was sent; null if that is unknown.</summary>
    DateTimeOffset? RunningSentAt => null;

    /// <summary>Returns the cancellation with which a deleted key removes its job and its delayed messages; null if it keeps them.</summary>
    /// <param name="keeps">See <see cref="RowLinks.Keeps"/>.</param>
    OutgoingMessage? CreateDeletion(Guid[]? keeps = null) => null;

    /// <summary>Sends messages, in their order.</summary>
    void Send(IEnumerable<OutgoingMessage> messages);
}

/// <summary>What the outboxes of a node share.</summary>
/// <param name="MaxPayloadBytes">The maximum size of a message.</param>
/// <param name="ValidateReceiver">Returns why a service cannot receive messages; null if it can.</param>
/// <param name="Json">How arguments are stored.</param>
/// <param name="GetSendFilters">Returns the node's send filters, which are created on first use.</param>
/// <param name="Log">The node's log.</param>
internal sealed record OutboxSettings(
    int MaxPayloadBytes,
    Func<string, string?> ValidateReceiver,
    JsonSerializerOptions Json,
    Func<IMeshSendFilter[]> GetSendFilters,
    ThrottledLog Log)
{
    /// <summary>Checks events against the types that subscribers take.</summary>
    public required EventTypeCheck EventTypes { get; init; }

    /// <summary>Returns whether this process is a node that has incoming filters.</summary>
    public Func<bool> HasIncomingFilters { get; init; } = static () => false;

    /// <summary>Returns whether a topic is declared transient.</summary>
    public Func<string, bool> IsTransient { get; init; } = static _ => false;

    /// <summary>The clock from which the delay of a message counts.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The types that <c>WithContext</c> accepts.</summary>
    public ContextTypes ContextTypes { get; init; } = ContextTypes.None;
}
