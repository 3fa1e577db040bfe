using TimeZoneConverter;

namespace Mesh.Keys;

/// <summary>Finds time zones by their IANA or Windows name, in any letter case. Thread-safe.</summary>
/// <remarks>
/// On Linux, .NET ignores the case only for zones that the process has already loaded. A name with the wrong case would therefore work
/// until the next restart. With invariant globalization, .NET knows no Windows names at all.
/// </remarks>
internal static class TimeZones
{
    public const int MaxNameLength = 100;

    /// <summary>Windows names that TimeZoneConverter maps to other zones. Existing schedules must keep their zones.</summary>
    private static readonly Dictionary<string, string> FixedNames = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Central Asia Standard Time"] = "Asia/Almaty",
        ["Greenwich Standard Time"] = "Atlantic/Reykjavik",
        ["Mountain Standard Time (Mexico)"] = "America/Chihuahua",
    };

    /// <exception cref="FormatException">This machine has no time zone with that name.</exception>
    public static TimeZoneInfo Find(string name)
    {
        name = name.Trim();
        if (name.Length > MaxNameLength)
        {
            throw new FormatException($"The name of the time zone has {name.Length} characters; the maximum is {MaxNameLength}.");
        }

        if (TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone)
            || (FindIanaName(name) is { } ianaName && TimeZoneInfo.TryFindSystemTimeZoneById(ianaName, out zone)))
        {
            return zone;
        }

        throw new FormatException(
            $"The time zone '{name}' is unknown on this machine. Use an IANA name such as Europe/Berlin, and install the time zone "
            + "database (tzdata).");
    }

    private static string? FindIanaName(string name) =>
        FixedNames.TryGetValue(name, out var ianaName) || TZConvert.TryWindowsToIana(name, out ianaName)
            ? ianaName
            : TZConvert.KnownIanaTimeZoneNames.FirstOrDefault(known => known.Equals(name, StringComparison.OrdinalIgnoreCase));
}
