using Mesh.Administration;
using Mesh.Invoking;
using Mesh.Primitives;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Reads and logs the effective values of the settings that a level of defaults can change.</summary>
internal static class DefaultsHosting
{
    public static NodeDefaults Read(SettingsReader settings, CallRegistrations calls)
    {
        var values = DefaultsLevels.Keys
            .Where(key => !key.StartsWith(AuthorizationSettings.Section, StringComparison.Ordinal))
            .ToDictionary(key => key, key => Normalize(settings.Text(key)));
        foreach (var (key, isOn) in calls.Authorizes ? AuthorizationSettings.GetValues(calls.Authorization) : [])
        {
            values[key] = Format(isOn);
        }

        values[DefaultsLevels.Key] = DefaultsLevels.ReadName(settings);
        return new(values);
    }

    public static void Log(ILogger log, NodeDefaults defaults, SettingsReader settings)
    {
        var level = defaults.Values[DefaultsLevels.Key];
        if (level == DefaultsLevels.None)
        {
            log.DefaultsLevelUsed(level, "This node has the defaults of Mesh 1.8.1. For the recommended defaults, call UseDefaults or set mesh.defaults.");
            return;
        }

        var overrides = string.Join(", ", FindOverrides(defaults, settings));
        log.DefaultsLevelUsed(level, overrides.Length == 0 ? "No default is overridden." : $"Overridden: {overrides}.");
    }

    /// <summary>Lists the values of a node that differ from those of its level, with their origins.</summary>
    private static IEnumerable<string> FindOverrides(NodeDefaults defaults, SettingsReader settings) =>
        from level in DefaultsLevels.GetValues(defaults.Values[DefaultsLevels.Key])
        let value = defaults.Values.GetValueOrDefault(level.Key)
        where value is not null && value != level.Value.Text
        let origin = Normalize(settings.Text(level.Key)) == value ? settings.Find(level.Key)!.Origin : "AddAuthorization"
        select origin is null ? $"{level.Key} = {value}" : $"{level.Key} = {value} ({origin})";

    /// <summary>Gives equal values the same spelling, such as <c>on</c> for <c>True</c>, and <c>1s</c> for <c>1000ms</c>.</summary>
    private static string Normalize(string text)
    {
        if (SettingsReader.OnOrOff(text) is { } isOn)
        {
            return Format(isOn);
        }

        return Quantity.Duration(text) is { } duration ? Quantity.Show(duration) : text.ToLowerInvariant();
    }

    private static string Format(bool isOn) => isOn ? "on" : "off";
}
