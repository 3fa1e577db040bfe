using Mesh.Capabilities;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.MailDelivery;
using Mesh.Persistence;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The rule of <c>keep-state</c>: a save that has all changed entities of a rolled-back save keeps the messages of that save.</summary>
/// <remarks>
/// An override of <c>SaveChanges</c> takes each domain event only once, so an execution strategy would otherwise store the rows without
/// their events.
/// </remarks>
internal class RepeatedSaves(TrackedMessages tracked) : RolledBackMessages
{
    private List<TrackedMessage> _repeated = []; // the rolled-back messages in the running save
    private bool _hasFurtherChanges; // whether the running save has more changes than the save that it repeats

    public override bool OutlastNamedSavepoints => true;

    protected TrackedMessages Tracked => tracked;

    public override void OnRolledBack(DbContext context, List<TrackedMessage> messages, Predicate<TrackedMessage> hasLostAcceptedChanges)
    {
        _repeated.Clear();
        messages.FindAll(message => !message.WasSeen || hasLostAcceptedChanges(message)).ForEach(tracked.DiscardRolledBack);
    }

    public override void BeginSave(DbContext context)
    {
        _repeated = [.. tracked.All.Where(message => message is { IsRolledBack: true, IsPending: true })];
        if (_repeated.Count == 0)
        {
            return;
        }

        var (changes, earlier) = (EntitySnapshot.GetChanges(context), tracked.LatestSave!);
        _hasFurtherChanges = changes.Count > earlier.Count;
        changes.RemoveAll(entry => !earlier.ContainsKey(entry.Entity));
        if (changes.Count == 0)
        {
            _repeated.ForEach(tracked.DiscardRolledBack);
            _repeated.Clear();
        }
        else if (changes.Count != earlier.Count || !changes.TrueForAll(IsRepeated))
        {
            _repeated.ForEach(message => tracked.Discard(message, IsSentAgain(message) ? SendLog.MessageRolledBack : TableLog.SaveNotRepeated));
            _repeated.Clear();
        }

        RemoveReplaced(tracked.Unseen);
        if (_repeated.Count > 0 && changes.Find(MayHaveOtherValues) is { } renewed)
        {
            var (kept, entity) = (_repeated[0].Message, renewed.Metadata.DisplayName());
            tracked.Outbox.Messages.GetLog(kept).MessageKept(MessageCodec.ReadSentMethod(kept), kept.To.Service, entity);
        }
    }

    public override void EndSave() => _repeated.Clear();

    /// <summary>An interceptor sends after the outbox has seen the start of the save.</summary>
    public override void OnAdded(TrackedMessage message) => RemoveReplaced([message]);

    /// <summary>Whether an entity of the rolled-back save has a change that repeats its earlier change.</summary>
    protected virtual bool IsRepeated(EntityEntry entry) => true;

    /// <summary>Whether the application must be told that an entity keeps the messages of an earlier save.</summary>
    protected virtual bool MayHaveOtherValues(EntityEntry entry) => true;

    /// <summary>Whether a discarded message is known to have a replacement among the new messages.</summary>
    protected virtual bool IsSentAgain(TrackedMessage discarded) => false;

    /// <summary>Lets new messages replace the repeated messages that have the same receivers and methods.</summary>
    protected virtual void Replace(List<TrackedMessage> sent) =>
        sent.ForEach(message => TryReplace(message, earlier => earlier.HasSameTarget(message), isKnownToDiffer: false));

    /// <summary>A repeated save must not store a message twice. With further changes, each send can belong to a row of its own.</summary>
    protected bool TryReplace(TrackedMessage message, Predicate<TrackedMessage> matches, bool isKnownToDiffer)
    {
        if (_repeated.Find(matches) is not { } earlier)
        {
            return false;
        }

        _repeated.Remove(earlier);
        if (_hasFurtherChanges || (message.Pending.IsJob && isKnownToDiffer)) // a job has no receiver that tells what it is for
        {
            tracked.Log(message, SendLog.SentAfterFailedSave);
        }
        else
        {
            tracked.Discard(earlier, isKnownToDiffer ? TableLog.SaveNotRepeated : SendLog.MessageRolledBack);
        }

        return true;
    }

    private void RemoveReplaced(List<TrackedMessage> sent)
    {
        if (_repeated.Count > 0)
        {
            Replace(sent);
        }
    }
}
