using System.Globalization;

namespace Mesh.Telemetry;

/// <summary>Formats times in UTC.</summary>
internal static class UtcText
{
    /// <summary>For people who follow the log: without the date.</summary>
    public static string Clock(DateTimeOffset time) => time.UtcDateTime.ToString("HH:mm:ss.fff", CultureInfo.InvariantCulture);

    /// <summary>For people, where the day matters and seconds do not.</summary>
    public static string DateAndMinute(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>For programs: ISO 8601, with milliseconds.</summary>
    public static string Iso(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
