using System.Globalization;
using System.Text.Json;

namespace Mesh.Contracts;

/// <summary>The key and the request context of a run that a schedule starts.</summary>
/// <remarks>
/// Both are stored formats. The context value is <c>["SERVICE/KEY","DUE-TIME"]</c>, with a third element <c>"overlap"</c> if the
/// schedule allows overlap. The value names the run, because everything that the run calls or sends inherits the context. It does not
/// identify the caller, so nodes that do not know it pass it on.
/// </remarks>
internal static class ScheduledRuns
{
    /// <summary>The built-in service that has a key for each schedule.</summary>
    public const string Service = "mesh-schedules";

    public const string ContextName = "mesh-due-time";

    /// <summary>Precedes the key of a run that has no tenant, so that a filter cannot take the schedule's name for a tenant.</summary>
    public const string NoTenantPrefix = "mesh:no-tenant/";

    private const string OverlapMark = "overlap";

    /// <summary>Returns the key of an occurrence, or of the manual run that has an ID, without a prefix.</summary>
    /// <remarks>The stores recognize this format by the patterns of <c>RunKeyRange</c>.</remarks>
    public static string CreateKey(string schedule, DateTimeOffset dueTime, string? manualId = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{schedule}/{dueTime.UtcDateTime:s}Z{(manualId is null ? "" : "/manual-")}{manualId}");

    /// <summary>Returns the part of a run's key that precedes the due time; null if the key has another format.</summary>
    public static string? FindKeyPrefix(string schedule, DateTimeOffset dueTime, string key)
    {
        var index = key.LastIndexOf(CreateKey(schedule, dueTime), StringComparison.Ordinal);
        return index < 0 ? null : $"{key[..index]}{schedule}/";
    }

    /// <summary>Reads the due time that follows the result of <see cref="FindKeyPrefix"/>. A key has only whole seconds.</summary>
    public static bool TryParseDueTime(string key, string prefix, out DateTimeOffset dueTime) =>
        DateTimeOffset.TryParse(key[prefix.Length..].Split('/')[0], CultureInfo.InvariantCulture, out dueTime);

    /// <exception cref="ArgumentException">The context would be too large.</exception>
    public static RequestContext AddDueTime(RequestContext? context, string service, string key, DateTimeOffset dueTime, bool allowsOverlap)
    {
        string[] value = [$"{service}/{key}", dueTime.ToUniversalTime().ToString("O", CultureInfo.InvariantCulture)];
        value = allowsOverlap ? [.. value, OverlapMark] : value;
        return RequestContext.Add(context, new(ContextName, identifiesCaller: false, JsonSerializer.SerializeToUtf8Bytes(value)));
    }

    /// <summary>Returns the due time of a run; null unless a schedule has started this key of this service.</summary>
    public static DateTimeOffset? FindDueTime(RequestContext? context, string service, string? key)
    {
        if (context?.Find(ContextName) is not { } value)
        {
            return null;
        }

        var json = JsonElement.Parse(value.Json);
        var isThisRun = json.ValueKind == JsonValueKind.Array && json.GetArrayLength() >= 2 && json[0].ToString() == $"{service}/{key}";
        return isThisRun && DateTimeOffset.TryParse(json[1].ToString(), CultureInfo.InvariantCulture, out var dueTime) ? dueTime : null;
    }

    /// <summary>Returns the name that all runs of a schedule share: the part of a run's key before its due time.</summary>
    public static string GetRunName(string key, DateTimeOffset dueTime) => key[..key.LastIndexOf(CreateKey("", dueTime), StringComparison.Ordinal)];
}
