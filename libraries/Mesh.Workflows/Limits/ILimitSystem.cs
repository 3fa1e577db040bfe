namespace Mesh.Workflows;

/// <summary>
/// The methods of a limit's key, each with a dollar sign before its name. Only nodes can call them. Stored messages and reminders depend on
/// these names.
/// </summary>
[MeshService(LimitCalls.Service)]
[MeshInternal]
internal interface ILimitSystem
{
    /// <summary>Takes a <see cref="SlotClaim"/>.</summary>
    ValueTask AskAsync(RawJson claim);

    /// <summary>Takes a <see cref="SlotRelease"/>.</summary>
    ValueTask ReleaseAsync(RawJson release);

    /// <summary>Takes the <see cref="SlotTicket"/> list of <see cref="EarlyReleases"/>.</summary>
    ValueTask HandOverAsync(RawJson tickets);

    /// <summary>Called by the limit's reminder.</summary>
    ValueTask WakeAsync();

    /// <summary>Returns a <see cref="LimitStatus"/>.</summary>
    [ReadOnly]
    ValueTask<RawJson> StatusAsync(int count);
}
