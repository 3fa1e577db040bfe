using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>The messages between instances and limits. Each can be repeated, and they can arrive in any order. A stored format.</summary>
internal static class LimitCalls
{
    /// <inheritdoc cref="LimitStatus.Service"/>
    public const string Service = LimitStatus.Service;

    public static OutgoingMessage CreateAsk(SlotClaim claim) => Create(new(Service, claim.Ticket.Limit), "$ask", "claim", claim);

    public static OutgoingMessage CreateGrant(SlotClaim claim, bool isCheck, DateTimeOffset? expiresAt = null) =>
        Create(new(claim.Service, claim.Key), "$grant", "grant", new SlotGrant(claim.Ticket, isCheck) { ExpiresAt = expiresAt });

    /// <summary>
    /// Tells a paused waiter that the limit has removed it from the queue. An instance that does not know of the pause replaces its
    /// ticket, and asks again. The ticket must not be a replacement, because the grant of such a ticket does not expire.
    /// </summary>
    public static OutgoingMessage CreateExpiredGrant(SlotClaim claim) =>
        CreateGrant(claim, isCheck: false, expiresAt: DateTimeOffset.MinValue);

    /// <summary>Tells a waiter that the limit has removed it from the queue.</summary>
    public static OutgoingMessage CreateAskAgain(SlotClaim claim) =>
        Create(new(claim.Service, claim.Key), "$askAgain", "ticket", claim.Ticket);

    public static OutgoingMessage CreateRelease(SlotTicket ticket, ReleaseCause cause) =>
        Create(new(Service, ticket.Limit), "$release", "release", new SlotRelease(ticket, cause));

    private static OutgoingMessage Create<T>(DurableKey to, string method, string parameter, T value) =>
        new StoredCall(method, RawJson.ToArguments(parameter, value)).ToMessage(to);
}

/// <summary>A step that waits for a slot, or holds one. A stored format.</summary>
/// <param name="Ticket">The ticket.</param>
/// <param name="Service">The workflow.</param>
/// <param name="Key">The key of the instance.</param>
/// <param name="Step">The name of the step.</param>
/// <param name="Since">When the workflow asked for the step. For a holder, when it got its slot.</param>
internal sealed record SlotClaim(SlotTicket Ticket, string Service, string Key, string Step, DateTimeOffset Since)
{
    /// <summary>When the limit next asks a holder whether it still needs its slot.</summary>
    public DateTimeOffset? CheckAt { get; init; }

    /// <summary>Only in an ask: the settings that the asking node has for the limit.</summary>
    public RawJson? Settings { get; init; }
}

/// <summary>Gives a ticket its slot. An instance that does not need the slot answers with a release.</summary>
/// <param name="Ticket">The ticket.</param>
/// <param name="IsCheck">Whether the limit has granted the slot before.</param>
internal sealed record SlotGrant(SlotTicket Ticket, bool IsCheck)
{
    /// <summary>After this time, the step asks again, because grants that have piled up would together exceed the limit.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }
}

/// <summary>Ends a ticket, whether it waits or holds a slot.</summary>
internal sealed record SlotRelease(SlotTicket Ticket, ReleaseCause Cause);

internal enum ReleaseCause
{
    AttemptEnded,

    /// <summary>No attempt has begun, so the grant does not count toward the rate.</summary>
    Unused,

    /// <summary>The instance answers a check of a ticket that it does not have.</summary>
    Checked,
}
