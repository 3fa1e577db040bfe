using Mesh.Capabilities;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The rule of <c>restore-state</c>: a rollback discards its messages, and no save may store the changes that they belong to.</summary>
/// <remarks>A later send does not lift the refusal, because Mesh cannot know which change that send belongs to.</remarks>
internal sealed class OrphanedChanges(TrackedMessages tracked) : RolledBackMessages
{
    private readonly Dictionary<object, OutgoingMessage> _lostByEntity = new(ReferenceEqualityComparer.Instance);

    public override void OnRolledBack(DbContext context, List<TrackedMessage> messages, Predicate<TrackedMessage> hasLostAcceptedChanges)
    {
        if (messages is not [.., var last])
        {
            return;
        }

        // A message that a save has seen belongs to the changes of that save. Any change may belong to another message.
        var changed = EntitySnapshot.GetChanges(context).Select(entry => entry.Entity);
        foreach (var entity in last.WasSeen ? changed.Where(tracked.LatestSave!.ContainsKey) : changed)
        {
            _lostByEntity[entity] = last.Message;
        }

        messages.ForEach(tracked.DiscardRolledBack);
        context.ChangeTracker.Tracked -= OnTracked;
        context.ChangeTracker.Tracked += OnTracked; // EF Core removes the handler when a context returns to its pool
    }

    public override void BeginSave(DbContext context)
    {
        if (_lostByEntity.Count > 0 && EntitySnapshot.GetChanges(context).Find(change => _lostByEntity.ContainsKey(change.Entity)) is { } entry)
        {
            var lost = _lostByEntity[entry.Entity];
            throw new InvalidOperationException(
                $"Cannot save {entry.Metadata.DisplayName()}, because a rollback has discarded the message '{MessageCodec.ReadSentMethod(lost)}' "
                + $"to '{lost.To.Service}', which may belong to its change. Call ChangeTracker.Clear() after the rollback, and then load, "
                + "change and send again.");
        }
    }

    /// <summary>An entity that the application attaches again begins a new attempt.</summary>
    private void OnTracked(object? sender, EntityTrackedEventArgs attached) => _lostByEntity.Remove(attached.Entry.Entity);
}
