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

    /// <summary>The entities whose added rows may lack their keys. A scan for each send would take quadratic time.</summary>
    private HashSet<string>? _keyless;
    private DbContextId _scanned;

    /// <summary>Matches "0", "acme/0" and "order-0". In "a8-0" or "2026-0", the zero is only a part of an ID.</summary>
    [GeneratedRegex($@"((^|[/:]|(^|[-/:_])(?<entity>\p{{L}}+)[-_])0|(^|[-/:_]){EmptyGuid})$")]
    private static partial Regex InKey { get; }

    [GeneratedRegex($"(\"id|_id|Id|ID)\":\"?(0|{EmptyGuid})[\",}}]")]
    private static partial Regex InJson { get; }

    /// <summary>Looks for the default value of an ID in the receiver's key, and in each JSON member that is named like an ID.</summary>
    /// <returns>A part of the name of the ID's entity, which is empty if any entity can be meant; null if there is no such ID.</returns>
    public static string? FindEntity(string key, ReadOnlySpan<byte> json)
    {
        var hasZero = json.IndexOf("\":0"u8) >= 0 || json.IndexOf("\":\"0"u8) >= 0; // most sends need no decoding
        if (hasZero && InJson.IsMatch(Encoding.UTF8.GetString(json)))
        {
            return "";
        }

        return key.EndsWith('0') && InKey.Match(key) is { Success: true } match ? match.Groups["entity"].Value : null;
    }

    /// <exception cref="InvalidOperationException">The call has an unset ID, and the context has an added row without a key.</exception>
    public void ThrowIfInSend(DbContext context, DurableKey to, StoredCall call)
    {
        if (FindEntity(IsOwn(to.Key) ? "" : to.Key, call.Arguments) is not { } part
            || (_keyless is not null && _scanned == context.ContextId && FindKeyless(part) is null))
        {
            return;
        }

        _keyless = [.. context.ChangeTracker.Entries().Where(LacksKey).Select(entry => entry.Metadata.ShortName())];
        _scanned = context.ContextId;
        context.ChangeTracker.Tracked -= OnTracked;
        context.ChangeTracker.Tracked += OnTracked; // EF Core removes the handlers when a context returns to its pool
        context.SavedChanges -= OnSaved;
        context.SavedChanges += OnSaved;
        if (FindKeyless(part) is { } entity)
        {
            throw new InvalidOperationException(
                $"Cannot send '{call.Method}' to '{to.Service}': the message has an ID that is 0 or empty, and the database has not "
                + $"generated the key of an added {entity} yet. In one transaction, call SaveChanges, send, and call SaveChanges again. "
                + "If the value is intended, you can also send before you add the row.");
        }
    }

    /// <summary>The key of the running method, such as the product "tea-0", comes from its caller. A topic's key begins with the topic.</summary>
    private static bool IsOwn(string key) =>
        RunningCall.Own?.Key is { } own && (key == own || key.EndsWith($"/{own}", StringComparison.Ordinal));

    private static bool LacksKey(EntityEntry entry) => entry.State == EntityState.Added && entry.Properties.Any(property => property.IsTemporary);

    private string? FindKeyless(string part) => _keyless!.FirstOrDefault(name => name.Contains(part, StringComparison.OrdinalIgnoreCase));

    private void OnTracked(object? sender, EntityTrackedEventArgs tracked)
    {
        if (LacksKey(tracked.Entry))
        {
            _keyless?.Add(tracked.Entry.Metadata.ShortName());
        }
    }

    /// <summary>Only a scan finds a row that the application has added to a navigation.</summary>
    private void OnSaved(object? sender, SavedChangesEventArgs saved) => _keyless = null;
}
