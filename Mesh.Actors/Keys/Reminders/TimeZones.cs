namespace Mesh.Keys;

/// <summary>Finds time zones by their IANA or Windows name, in any letter case. Thread-safe.</summary>
/// <remarks>
/// On Linux, .NET ignores the case only for zones that the process has already loaded. A name with the wrong case would therefore work
/// until the next restart.
/// </remarks>
internal static class TimeZones
{
    public const int MaxNameLength = 100;

    /// <summary>
    /// The names of the zone files. They include aliases such as <c>US/Eastern</c>, which <see cref="TimeZoneInfo.GetSystemTimeZones()"/>
    /// omits.
    /// </summary>
    private static readonly Lazy<HashSet<string>> FileNames = new(ListFiles, LazyThreadSafetyMode.PublicationOnly);

    /// <exception cref="FormatException">This machine has no time zone with that name.</exception>
    public static TimeZoneInfo Find(string name)
    {
        name = name.Trim();
        if (name.Length > MaxNameLength)
        {
            throw new FormatException($"The name of the time zone has {name.Length} characters; the maximum is {MaxNameLength}.");
        }

        if (TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone)
            || (FileNames.Value.TryGetValue(name, out var id) && TimeZoneInfo.TryFindSystemTimeZoneById(id, out zone))
            || (WindowsTimeZones.IanaNames.TryGetValue(name, out id) && TimeZoneInfo.TryFindSystemTimeZoneById(id, out zone)))
        {
            return zone;
        }

        throw new FormatException(
            $"The time zone '{name}' is unknown on this machine. Use an IANA name such as Europe/Berlin, and install the time zone "
            + "database (tzdata).");
    }

    private static HashSet<string> ListFiles()
    {
        var directory = Environment.GetEnvironmentVariable("TZDIR") is { Length: > 0 } given ? given : "/usr/share/zoneinfo";
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2 }; // some systems have a link cycle
        var files = Directory.Exists(directory) ? Directory.EnumerateFiles(directory, "*", options) : [];
        return new(files.Select(file => Path.GetRelativePath(directory, file)), StringComparer.OrdinalIgnoreCase);
    }
}
