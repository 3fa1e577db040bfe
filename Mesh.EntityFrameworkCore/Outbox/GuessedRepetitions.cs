using Mesh.Persistence;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>
/// The rule of <c>on-rollback = unspecified</c>, which applications without a level of defaults have. It guesses from equal values whether
/// a save or a send repeats an earlier one, and whether a rollback has separated a key's state from its message.
/// </summary>
internal sealed class GuessedRepetitions(TrackedMessages tracked) : RepeatedSaves(tracked)
{
    private TrackedMessage[] _lostWithState = [];

    public override bool HasLostMessagesOfState => _lostWithState.Length > 0;

    public override bool OutlastNamedSavepoints => false;

    /// <summary>A message stands for all lost messages to its receiver and method. A job stands for only one equal job.</summary>
    public override void OnAdded(TrackedMessage message)
    {
        var equal = Array.Find(_lostWithState, lost => IsSameSend(message, lost));
        _lostWithState = Array.FindAll(_lostWithState, lost => message.Pending.IsJob ? lost != equal : !lost.HasSameTarget(message));
        base.OnAdded(message);
    }

    public override Action<List<TrackedMessage>> Mark(TablePart? call)
    {
        var (lostEarlier, hasChangedState) = (_lostWithState, call is { HasChangedState: true });
        return lost => _lostWithState = hasChangedState ? [.. lostEarlier, .. lost] : lostEarlier;
    }

    protected override bool IsRepeated(EntityEntry entry) => Tracked.LatestSave![entry.Entity].IsRepeatedBy(entry);

    protected override bool MayHaveOtherValues(EntityEntry entry) => !Tracked.LatestSave![entry.Entity].Matches(entry);

    protected override bool IsSentAgain(TrackedMessage discarded) => Tracked.Unseen.Exists(message => IsSameSend(discarded, message));

    protected override void Replace(List<TrackedMessage> sent)
    {
        sent.RemoveAll(message => TryReplace(message, earlier => IsSameSend(earlier, message), isKnownToDiffer: false));
        sent.ForEach(message => TryReplace(message, earlier => earlier.HasSameTarget(message), isKnownToDiffer: true));
    }

    private static bool IsSameSend(TrackedMessage first, TrackedMessage second) => first.HasSameTarget(second)
        && first.Pending.Call.Context?.Identity == second.Pending.Call.Context?.Identity
        && first.Pending.Call.Arguments.AsSpan().SequenceEqual(second.Pending.Call.Arguments);
}
