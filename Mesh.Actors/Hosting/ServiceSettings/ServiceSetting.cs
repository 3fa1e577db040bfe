using System.Globalization;
using System.Text.Json;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Describes one key of <c>mesh.services.NAME</c> and <c>mesh.service-defaults</c>. <see cref="ServiceSettingTable"/> lists them.</summary>
/// <param name="Key">The last part of the setting's path.</param>
/// <param name="GetFromCode">Returns the value that code has set; null if code has set none.</param>
/// <param name="Read">Reads and validates the value at a path, and returns the definition with that value.</param>
/// <param name="Ignored">When the setting has no effect on a service; null if it always has one.</param>
internal sealed record ServiceSetting(
    string Key,
    Func<ServiceSettings, object?> GetFromCode,
    Func<ServiceDefinition, SettingsReader, string, ServiceDefinition> Read,
    IgnoredSetting? Ignored = null)
{
    public const string DefaultsSection = "mesh.service-defaults";

    /// <summary>Returns the word for a member of an enum, such as <c>during-outage</c>.</summary>
    public static string GetWord(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    /// <summary>Returns the value that code has set, as HOCON text; null if code has set none.</summary>
    public string? Format(ServiceSettings code) => GetFromCode(code) switch
    {
        null => null,
        bool flag => flag ? "on" : "off",
        TimeSpan duration => Quantity.Show(duration),
        Enum choice => GetWord(choice),
        var value => Convert.ToString(value, CultureInfo.InvariantCulture),
    };
}

/// <param name="IsIgnored">Returns whether the setting has no effect on a service.</param>
/// <param name="Why">The reason and the remedy.</param>
internal sealed record IgnoredSetting(Func<ServiceDefinition, ServiceSurroundings, bool> IsIgnored, string Why);

/// <param name="IsReplica">Whether the node runs in replica mode.</param>
/// <param name="IsGiven">Returns whether the setting with another key is given for the service.</param>
internal readonly record struct ServiceSurroundings(bool IsReplica, Func<string, bool> IsGiven);
