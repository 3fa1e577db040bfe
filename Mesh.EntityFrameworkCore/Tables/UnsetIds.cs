using System.Text;
using System.Text.RegularExpressions;
using Mesh.Capabilities;
using Mesh.Contracts;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Refuses a message that was serialized before the database generated the key of its row.</summary>
internal sealed partial class UnsetIds
{
    private const string EmptyGuid = "00000000-0000-0000-0000-000000000000";

    /// <summary>The use of a context that had no such row at the last scan. A scan for each send would take quadratic time.</summary>
    private DbContextId? _scanned;

    /// <summary>Matches "0", "acme/0" and "order-0". In "a8-0" or "2026-0", the zero is only a part of an ID.</summary>
    [GeneratedRegex($@"((^|[/:]|(^|[-/:_])\p{{L}}+[-_])0|(^|[-/:_]){EmptyGuid})$")]
    private static partial Regex InKey { get; }

    [GeneratedRegex($"(\"id|_id|Id|ID)\":\"?(0|{EmptyGuid})[\",}}]")]
    private static partial Regex InJson { get; }

    /// <summary>Returns whether the receiver's key, or a JSON member that is named like an ID, has the default value of an ID.</summary>
    public static bool AppearIn(string key, string json) => InKey.IsMatch(key) || InJson.IsMatch(json);

    /// <exception cref="InvalidOperationException">The call has an unset ID, and the context has an added row without a key.</exception>
    public void ThrowIfInSend(DbContext context, DurableKey to, StoredCall call)
    {
        if (_scanned == context.ContextId || !AppearIn(IsOwn(to.Key) ? "" : to.Key, Encoding.UTF8.GetString(call.Arguments)))
        {
            return;
        }

        if (context.ChangeTracker.Entries().FirstOrDefault(LacksKey) is { } entry)
        {
            throw new InvalidOperationException(
                $"Cannot send '{call.Method}' to '{to.Service}': the message has an ID that is 0 or empty, and the database has not "
                + $"generated the key of an added {entry.Metadata.DisplayName()} yet. In one transaction, call SaveChanges, send, and call "
                + "SaveChanges again. If the value is intended, you can also send before you add the row.");
        }

        _scanned = context.ContextId;
        context.ChangeTracker.Tracked -= OnTracked;
        context.ChangeTracker.Tracked += OnTracked; // EF Core removes the handlers when a context returns to its pool
        context.SavedChanges -= OnSaved;
        context.SavedChanges += OnSaved;
    }

    /// <summary>The key of the running method, such as the product "tea-0", comes from its caller. A topic's key begins with the topic.</summary>
    private static bool IsOwn(string key) =>
        RunningCall.Own?.Key is { } own && (key == own || key.EndsWith($"/{own}", StringComparison.Ordinal));

    private static bool LacksKey(EntityEntry entry) => entry.State == EntityState.Added && entry.Properties.Any(property => property.IsTemporary);

    private void OnTracked(object? sender, EntityTrackedEventArgs tracked)
    {
        if (LacksKey(tracked.Entry))
        {
            _scanned = null;
        }
    }

    /// <summary>Only a scan finds a row that the application has added to a navigation.</summary>
    private void OnSaved(object? sender, SavedChangesEventArgs saved) => _scanned = null;
}
