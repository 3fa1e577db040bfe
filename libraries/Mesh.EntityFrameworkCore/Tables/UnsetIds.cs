using System.Text.Json;
using System.Text.RegularExpressions;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Refuses a message that was serialized before the database generated the key of its row.</summary>
internal sealed partial class UnsetIds
{
    private const string EmptyGuid = "00000000-0000-0000-0000-000000000000";

    /// <summary>The entities whose added rows may lack their keys. A scan for each send would take quadratic time.</summary>
    private HashSet<Id>? _keyless;
    private DbContextId _scanned;

    /// <summary>Matches "0", "acme/0" and "order-0". In "a8-0" or "2026-0", the zero is only a part of an ID.</summary>
    [GeneratedRegex($@"((^|[/:]|(^|[-/:_])(?<entity>\p{{L}}+)[-_])0|(^|[-/:_])(?<guid>{EmptyGuid}))$")]
    private static partial Regex InKey { get; }

    [GeneratedRegex("(^id|_id|Id|ID)s?$")]
    private static partial Regex IdName { get; }

    /// <summary>Returns the IDs that have their default value: in the receiver's key, and in each JSON member that is named like an ID.</summary>
    public static IReadOnlyList<Id> Find(string key, ReadOnlyMemory<byte> json)
    {
        List<Id> found = [];
        if (MayHaveZero(json.Span))
        {
            using var document = JsonDocument.Parse(json, new() { MaxDepth = int.MaxValue });
            Collect(document.RootElement, isId: false, found);
        }

        if (key.EndsWith('0') && InKey.Match(key) is { Success: true } match)
        {
            found.Add(new(match.Groups["entity"].Value, match.Groups["guid"].Success));
        }

        return found;
    }

    /// <exception cref="InvalidOperationException">The call has an unset ID, and an added row of the context lacks a key of that type.</exception>
    public void ThrowIfInSend(DbContext context, DurableKey to, StoredCall call)
    {
        var unset = Find(IsOwn(to.Key) ? "" : to.Key, call.Arguments);
        if (unset.Count == 0 || (_keyless is not null && _scanned == context.ContextId && FindKeyless(unset) is null))
        {
            return;
        }

        _keyless = [.. context.ChangeTracker.Entries().SelectMany(FindMissingKeys)];
        _scanned = context.ContextId;
        context.ChangeTracker.Tracked -= OnTracked;
        context.ChangeTracker.Tracked += OnTracked; // EF Core removes the handlers when a context returns to its pool
        context.SavedChanges -= OnSaved;
        context.SavedChanges += OnSaved;
        if (FindKeyless(unset) is { } entity)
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

    /// <summary>Most sends need no parsing.</summary>
    private static bool MayHaveZero(ReadOnlySpan<byte> json) =>
        json.IndexOf("\":0"u8) >= 0 || json.IndexOf("\"0"u8) >= 0 || json.IndexOf("[0"u8) >= 0 || json.IndexOf(",0"u8) >= 0;

    /// <summary>The name of an ID also applies to the items of a list, and to the <c>Value</c> of a strongly typed ID.</summary>
    private static void Collect(JsonElement value, bool isId, List<Id> found)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                foreach (var member in value.EnumerateObject())
                {
                    Collect(member.Value, IdName.IsMatch(member.Name) || (isId && member.Name is "value" or "Value"), found);
                }

                break;
            case JsonValueKind.Array:
                foreach (var item in value.EnumerateArray())
                {
                    Collect(item, isId, found);
                }

                break;
            case JsonValueKind.Number or JsonValueKind.String when isId && value.ToString() is "0" or EmptyGuid:
                found.Add(new("", IsGuid: value.ToString() == EmptyGuid));
                break;
        }
    }

    private static IEnumerable<Id> FindMissingKeys(EntityEntry entry) => entry.State != EntityState.Added ? [] : entry.Properties
        .Where(property => property.IsTemporary)
        .Select(property => property.Metadata.GetTypeMapping().Converter?.ProviderClrType ?? property.Metadata.ClrType)
        .Select(type => Nullable.GetUnderlyingType(type) ?? type)
        .Where(type => type == typeof(Guid) || type.IsPrimitive || type == typeof(decimal))
        .Select(type => new Id(entry.Metadata.ShortName(), IsGuid: type == typeof(Guid)));

    private string? FindKeyless(IReadOnlyList<Id> unset) => _keyless!
        .FirstOrDefault(key => unset.Any(id => id.IsGuid == key.IsGuid && key.Entity.Contains(id.Entity, StringComparison.OrdinalIgnoreCase)))
        ?.Entity;

    private void OnTracked(object? sender, EntityTrackedEventArgs tracked) => _keyless?.UnionWith(FindMissingKeys(tracked.Entry));

    /// <summary>Only a scan finds a row that the application has added to a navigation.</summary>
    private void OnSaved(object? sender, SavedChangesEventArgs saved) => _keyless = null;

    /// <param name="Entity">The name of the ID's entity. A message shows only a part of that name, or none.</param>
    /// <param name="IsGuid">Whether the ID is a <see cref="Guid"/>, and not a number.</param>
    internal sealed record Id(string Entity, bool IsGuid);
}
