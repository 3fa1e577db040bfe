using System.Globalization;
using System.Text;
using Mesh.Storage.Migration;

namespace Mesh.Storage.Tests.Migration;

/// <summary>Builds rows as Mesh 1.9 has stored them, and describes converted rows.</summary>
internal static class LegacySamples
{
    public const string Generated = "t1/mesh-job-0123456789abcdef0123456789abcdef";
    public const string Past = "2020-01-01T00:00:00+00:00";
    public const string Future = "2099-01-01T00:00:00+00:00";

    public static DateTimeOffset Now { get; } = Time("2027-01-01T00:00:00Z");

    public static DateTimeOffset Time(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);

    public static Guid Id(long number) => Guid.Parse($"00000000-0000-4000-8000-{number:d12}");

    public static LegacyRow Row(string method, string body, string key = "anna") => new(new("shop", key), method, Encoding.UTF8.GetBytes(body));

    public static LegacyRow Message(string key = "anna") => Row("pay", """{"n":1}""", key);

    /// <summary>A job with a chosen ID, or with a delay.</summary>
    public static LegacyRow Job(string? due = null, string key = "anna", string more = "") => Row(
        "v2:$defer:7a94f52c1918d3d4",
        $$$"""{"$mesh":{"defer":{"method":"sync","name":"$job","due":"{{{due ?? Past}}}"{{{(due is null ? ",\"immediate\":true" : "")}}}{{{more}}}}},"n":1}""",
        key);

    public static LegacyRow Delayed(string? name, string due = Future, string key = "anna") => Row(
        "v2:$defer:pay", $$$"""{"$mesh":{"defer":{"method":"pay",{{{(name is null ? "" : $"\"name\":\"{name}\",")}}}"due":"{{{due}}}"}},"n":1}""", key);

    public static LegacyRow Cancellation(string name, string more = "", string key = "anna") =>
        Row("v2:$undefer:0", $$$"""{"$mesh":{"defer":{"method":"$undefer","name":"{{{name}}}"{{{more}}}}},"name":"{{{name}}}"}""", key);

    /// <summary>The member of a key's reminders that holds a row.</summary>
    public static string Reminder(string name, LegacyRow row, long setIn) =>
        $$"""
        "$defer:{{name}}":{"due":"{{Future}}","method":"{{row.Method}}","arguments":{{Text(row.Body)}},"id":"{{Id(setIn)}}","setIn":{{setIn}}}
        """;

    public static string? Text(byte[]? json) => json is null ? null : Encoding.UTF8.GetString(json);

    /// <summary>Lists the columns that do not have their defaults. A time is shown as its year.</summary>
    public static string Describe(StoredMessage row) => string.Join(' ', new[]
    {
        $"{row.Kind} {row.State} {row.Method} {Text(row.Body)}",
        row.Label is null ? null : $"name={row.Label}",
        row.ScheduledFor is null ? null : $"for={row.ScheduledFor:yyyy}",
        row.Due is null ? null : $"due={row.Due:yyyy}",
        row.LeaseUntil is null ? null : "leased",
        row.Failures == 0 ? null : $"failures={row.Failures}",
        row.Crashes == 0 ? null : $"crashes={row.Crashes}",
        row.IsRefused ? "refused" : null,
        row.IsRouted ? "routed" : null,
        row.Error is null ? null : $"error={Text(row.Error)}",
        Text(row.Envelope),
    }.OfType<string>());
}
