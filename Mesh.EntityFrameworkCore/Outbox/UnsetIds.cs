using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>Recognizes a message that was serialized before the database generated the key of its row.</summary>
internal static partial class UnsetIds
{
    private const string EmptyGuid = "00000000-0000-0000-0000-000000000000";

    /// <summary>Matches "0", "acme/0" and "order-0". In "a8-0" or "2026-0", the zero is only a part of an ID.</summary>
    [GeneratedRegex($@"((^|[/:]|(^|[-/:_])\p{{L}}+[-_])0|(^|[-/:_]){EmptyGuid})$")]
    private static partial Regex InKey { get; }

    [GeneratedRegex($"(\"id|_id|Id|ID)\":\"?(0|{EmptyGuid})[\",}}]")]
    private static partial Regex InJson { get; }

    /// <summary>Returns whether the receiver's key, or a JSON member that is named like an ID, has the default value of an ID.</summary>
    public static bool AppearIn(string key, string json) => InKey.IsMatch(key) || InJson.IsMatch(json);

    /// <summary>Returns the name of an added entity whose key the database has yet to generate; null if there is none.</summary>
    public static string? FindEntity(DbContext context) => context.ChangeTracker.Entries()
        .FirstOrDefault(entry => entry.State == EntityState.Added && entry.Properties.Any(property => property.IsTemporary))
        ?.Metadata.DisplayName();
}
