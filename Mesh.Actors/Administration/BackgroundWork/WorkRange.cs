using System.Buffers.Text;
using System.Globalization;
using System.Text.Json;

namespace Mesh.Administration;

/// <summary>Reads a range of an index, page by page, until the caller stops. A list consists of several ranges.</summary>
internal delegate IAsyncEnumerable<WorkEntry> WorkRange(WorkPosition? after, int pageSize, CancellationToken cancellationToken);

/// <summary>A row that was read. The item is null if the row has none, or if it belongs to another list.</summary>
internal sealed record WorkEntry(BackgroundItem? Item, WorkPosition Position);

/// <summary>A position in a list. Each kind of range uses the members that its index has.</summary>
internal sealed record WorkPosition(string Key, long Number = 0, DateTimeOffset? Time = null, byte[]? Value = null)
{
    /// <summary>The index of the range within its list.</summary>
    public int Range { get; init; }

    /// <exception cref="MeshException">The token is invalid.</exception>
    public static WorkPosition Parse(string token)
    {
        try
        {
            var position = JsonSerializer.Deserialize<WorkPosition>(Base64Url.DecodeFromChars(token));
            return position is { Key: not null, Range: >= 0 } ? position : throw new FormatException();
        }
        catch (Exception exception) when (exception is FormatException or JsonException)
        {
            throw WorkErrors.CreateInvalid("The continuation token is invalid. Pass the token of the previous page.");
        }
    }

    public string ToToken() => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(this));
}

/// <summary>Creates and parses <see cref="BackgroundItem.Id"/>.</summary>
internal static class WorkIds
{
    private const string InstancePrefix = "workflow:";
    private const string ReminderPrefix = "reminder:";

    public static string ForMessage(long number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns a message's number, or null for other text. Names of services begin with a letter.</summary>
    public static long? ParseNumber(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>The name is escaped, so that the first colon after it is where the key begins.</summary>
    public static string ForReminder(string key, string name) =>
        $"{ReminderPrefix}{name.Replace("%", "%25", StringComparison.Ordinal).Replace(":", "%3A", StringComparison.Ordinal)}:{key}";

    public static string? FindReminderKey(string id) =>
        id.StartsWith(ReminderPrefix, StringComparison.Ordinal) && id.Split(':', 3) is [_, _, { Length: > 0 } key] ? key : null;

    public static string ForInstance(string key) => InstancePrefix + key;

    public static string? FindInstanceKey(string id) =>
        id.Length > InstancePrefix.Length && id.StartsWith(InstancePrefix, StringComparison.Ordinal) ? id[InstancePrefix.Length..] : null;
}
