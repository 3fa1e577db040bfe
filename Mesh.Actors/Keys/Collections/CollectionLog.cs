using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about collections.</summary>
internal static partial class CollectionLog
{
    [LoggerMessage(
        2671,
        LogLevel.Warning,
        "Stored entries have keys of another type: the collection '{Collection}' of key '{Key}' of '{Service}' has entries that no key of "
        + "the type {Type} finds. Restore the type that wrote the entries, or use a collection with another name")]
    public static partial void EntryKeyMismatch(this ILogger log, string collection, string key, string service, string type);
}
